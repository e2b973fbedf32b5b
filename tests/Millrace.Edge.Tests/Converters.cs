using System.Threading.Channels;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Info;

namespace Millrace.Edge.Tests;

/// <summary>Fake converters that replace kernels in HTTP tests.</summary>
internal static class Converters
{
    private static readonly ConversionTiming Timing =
        new(TimeSpan.FromMilliseconds(2), TimeSpan.FromMilliseconds(20), 1);

    /// <summary>Returns the canonical transform text as the image bytes, labeled with the requested format.</summary>
    public static readonly ConvertImage Echo = (request, _) => Task.FromResult(Success(request));

    /// <summary>Creates a converter that always returns the given failure.</summary>
    public static ConvertImage Failing(ConversionFailure failure, string reason = "The reason.") =>
        (_, _) => Task.FromResult(ConversionOutcome.From(failure, reason, Timing));

    public static ConversionOutcome Success(ConversionRequest request, Action? released = null)
    {
        var format = request.Workload.Format.Explicit ?? ImageFormat.Png;
        var bytes = request.Operation == KernelOperation.Convert
            ? System.Text.Encoding.UTF8.GetBytes(request.Transform.ToString())
            : new ImageMetadata().ToBytes();
        var header = new ImageHeader(ImageFormat.Png, 40, 30);
        return ConversionOutcome.From(new ConvertedImage(bytes, format, 40, 30, 1, header, released), Timing);
    }
}

/// <summary>A converter that blocks every conversion until <see cref="Release"/> is called.</summary>
internal sealed class BlockingConverter
{
    private readonly TaskCompletionSource _go = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Channel<bool> _came = Channel.CreateUnbounded<bool>();

    /// <summary>Waits until one more conversion has started.</summary>
    public Task WaitForCallAsync() => _came.Reader.ReadAsync(TestContext.Current.CancellationToken).AsTask()
        .WaitAsync(EdgeServer.WaitTimeout, TestContext.Current.CancellationToken);

    public void Release() => _go.TrySetResult();

    public async Task<ConversionOutcome> ConvertAsync(ConversionRequest request, CancellationToken cancellationToken)
    {
        _came.Writer.TryWrite(true);
        await _go.Task.WaitAsync(cancellationToken);
        return Converters.Success(request);
    }
}
