using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Worker;
using Millrace.Worker.Pool;

namespace Millrace.Bench.Kernels;

/// <summary>Converts images for an in-process edge with a production pool of native kernels.</summary>
internal sealed class BenchKernels : IConverter, IAsyncDisposable
{
    private readonly KernelPool _pool;

    private BenchKernels(KernelPool pool) => _pool = pool;

    public Task<ConversionOutcome> ConvertAsync(ConversionOrder order, CancellationToken cancellationToken) =>
        _pool.ConvertAsync(order.Request, cancellationToken);

    public static async Task<BenchKernels> StartAsync(
        BenchPaths paths, IMeterFactory meters, CancellationToken cancellationToken)
    {
        var options = new KernelPoolOptions { KernelPath = paths.NativeKernel };
        var pool = new KernelPool(
            Options.Create(options), new ImageLimits(), new WorkerMetrics(meters), TimeProvider.System,
            NullLogger<KernelPool>.Instance);
        try
        {
            await pool.StartAsync(cancellationToken);
            return new BenchKernels(pool);
        }
        catch
        {
            await pool.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _pool.StopAsync(CancellationToken.None);
        await _pool.DisposeAsync();
    }
}
