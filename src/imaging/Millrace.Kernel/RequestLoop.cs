using Millrace.Imaging.KernelProtocol;
using Millrace.Jpeg.Buffers;
using Millrace.Kernel.Conversion;
using Millrace.Kernel.Frames;
using Millrace.Kernel.Pixels;
using Millrace.Kernel.Sandbox;

namespace Millrace.Kernel;

/// <summary>Answers the worker's requests, one at a time.</summary>
internal static class RequestLoop
{
    // How long a kernel must be idle before it releases memory. This is longer than the usual gap between two requests
    // to the same kernel under load.
    private static readonly TimeSpan IdleBeforeRelease = TimeSpan.FromSeconds(1);

    // A busy kernel returns its free pages after this much CPU time, so it keeps only those that recent images have
    // used. Doing so after every image would double the time to decode an AVIF.
    private static readonly TimeSpan TrimInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>Returns the exit code when the worker closes the socket or violates the protocol.</summary>
    public static int Run(
        FrameChannel channel, Converter converter, KernelSettings settings, Action<ReadOnlyMemory<byte>>? onImage)
    {
        var trimmedAt = Environment.CpuUsage.TotalTime;
        while (true)
        {
            if (AnswerNext(channel, converter, settings, onImage) is { } exitCode) return exitCode;
            OpenBuffers.DisposeAll();
            if (Environment.CpuUsage.TotalTime - trimmedAt >= TrimInterval)
            {
                ConverterMemory.Trim();
                trimmedAt = Environment.CpuUsage.TotalTime;
            }
            if (!StandardInput.WaitForInput(IdleBeforeRelease)) ConverterMemory.Release();
        }
    }

    // Returns the exit code if there is no further request. The source image is garbage once this method returns.
    private static int? AnswerNext(
        FrameChannel channel, Converter converter, KernelSettings settings, Action<ReadOnlyMemory<byte>>? onImage)
    {
        var received = channel.Receive(settings.Limits.BytesMax);
        if (received.Request is not { } request) return received.Closed ? 0 : KernelHost.ExitProtocol;
        HelperThreads.Available = received.IdleProcessors;
        using var pixels = request.Further.Count > 0 ? new DecodeCache() : null;
        foreach (var transform in request.Further.Prepend(request.Transform))
        {
            ResourceLimits.AllowCpuSeconds(settings.CpuSecondsMax);
            onImage?.Invoke(request.Source);
            var outcome = converter.Convert(request with { Transform = transform }, pixels);
            if (outcome.Image is { } image) channel.SendImage(received.Sequence, image);
            else channel.SendFailure(received.Sequence, outcome.Failure!.Value, outcome.Reason);
        }
        return null;
    }
}
