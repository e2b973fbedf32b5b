using Millrace.Imaging.Conversions;
using Millrace.Imaging.KernelProtocol;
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
    private static readonly TimeSpan IdleBeforeTrim = TimeSpan.FromSeconds(1);

    /// <summary>Returns the exit code when the worker closes the socket or violates the protocol.</summary>
    public static int Run(
        FrameChannel channel, Converter converter, KernelSettings settings, Action<ReadOnlyMemory<byte>>? onImage)
    {
        while (true)
        {
            var received = channel.Receive(settings.Limits.BytesMax);
            if (received.Request is null) return received.Closed ? 0 : KernelHost.ExitProtocol;
            var (request, isLarge) = (received.Request, false);
            using (var pixels = request.Further.Count > 0 ? new DecodeCache() : null)
            {
                foreach (var transform in request.Further.Prepend(request.Transform))
                {
                    ResourceLimits.AllowCpuSeconds(settings.CpuSecondsMax);
                    onImage?.Invoke(request.Source);
                    var outcome = converter.Convert(request with { Transform = transform }, pixels);
                    SendOutcome(channel, received.Sequence, outcome);
                    isLarge |= ConverterMemory.IsLarge(request, outcome.Image);
                }
            }
            if (isLarge) ConverterMemory.Trim();
            // Release memory only when idle, because reacquiring the pages from the operating system takes as long as
            // decoding an AVIF.
            if (!StandardInput.WaitForInput(IdleBeforeTrim)) ConverterMemory.Release();
        }
    }

    private static void SendOutcome(FrameChannel channel, ulong sequence, ConversionOutcome outcome)
    {
        if (outcome.Image is { } image) channel.SendImage(sequence, image);
        else channel.SendFailure(sequence, outcome.Failure!.Value, outcome.Reason);
    }
}
