using Millrace.Imaging.Conversions;

namespace Millrace.Bench.Fairness;

/// <summary>A stub converter with a fixed conversion time and limited concurrency.</summary>
internal sealed class SlowConverter(int kernels, TimeSpan conversion) : IConverter, IDisposable
{
    private readonly SemaphoreSlim _kernels = new(kernels);

    public async Task<ConversionOutcome> ConvertAsync(ConversionOrder order, CancellationToken cancellationToken)
    {
        await _kernels.WaitAsync(cancellationToken);
        try
        {
            await Task.Delay(conversion, TimeProvider.System, cancellationToken);
            return BenchEdge.CreateOutcome() with { Timing = new ConversionTiming(TimeSpan.Zero, conversion, 1) };
        }
        finally
        {
            _kernels.Release();
        }
    }

    public void Dispose() => _kernels.Dispose();
}
