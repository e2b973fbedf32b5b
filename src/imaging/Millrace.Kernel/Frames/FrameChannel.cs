using System.Text;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.KernelProtocol;

namespace Millrace.Kernel.Frames;

/// <summary>The result of reading a request from the socket.</summary>
/// <param name="Request">The request, or null if the socket was closed or the frame was malformed.</param>
/// <param name="Sequence">The sequence number of the request.</param>
/// <param name="Closed">Whether the worker closed the socket.</param>
/// <param name="IdleProcessors">See <see cref="KernelRequestHeader.IdleProcessors"/>.</param>
internal readonly record struct ReceivedRequest(
    ConversionRequest? Request, ulong Sequence, bool Closed, int IdleProcessors = 0);

/// <summary>
/// The kernel's side of the frame protocol. All calls block because a kernel handles one request at a time.
/// </summary>
internal sealed class FrameChannel
{
    private readonly byte[] _requestHeader = new byte[KernelFrames.RequestHeaderBytes];
    private readonly byte[] _replyHeader = new byte[KernelFrames.ReplyHeaderBytes];
    private readonly byte[] _text = new byte[KernelFrames.TextBytesMax];

    /// <summary>Reports the codec that the kernel loads next, or null when it has finished loading one.</summary>
    public void Announce(OptionalCodec? codec) => SendStatus(OptionalCodec.FormatAnnouncement(codec));

    public void SendHello(KernelHello hello) => SendStatus(hello.ToText());

    public void SendFailure(ulong sequence, ConversionFailure failure, string reason) =>
        SendText(new KernelReplyHeader(sequence, (int)failure, 0, 0, ImageFormat.Jpeg, 0, 0, 0, null), reason);

    public void SendImage(ulong sequence, ConvertedImage image)
    {
        var header = new KernelReplyHeader(
            sequence, 0, 0, image.Bytes.Length, image.Format, image.Width, image.Height, image.Frames, image.Source)
        {
            IsDamaged = image.IsDamaged,
            Warnings = image.Warnings,
            Route = image.Route,
        };
        Send(header, image.Bytes.Span);
    }

    public ReceivedRequest Receive(long bodyBytesMax)
    {
        if (!StandardInput.TryReadExactly(_requestHeader)) return new ReceivedRequest(null, 0, Closed: true);
        if (KernelRequestHeader.Read(_requestHeader, bodyBytesMax) is not { } header)
            return new ReceivedRequest(null, 0, Closed: false);
        var text = _text.AsSpan(0, header.TextBytes);
        var source = GC.AllocateUninitializedArray<byte>(header.SourceBytes);
        var watermark = GC.AllocateUninitializedArray<byte>(header.WatermarkBytes);
        if (!StandardInput.TryReadExactly(text) || !StandardInput.TryReadExactly(source)
            || !StandardInput.TryReadExactly(watermark))
        {
            return new ReceivedRequest(null, 0, Closed: true);
        }
        var request = KernelArguments.Read(header.Operation, Encoding.UTF8.GetString(text), source, watermark);
        return new ReceivedRequest(request, header.Sequence, Closed: false, header.IdleProcessors);
    }

    private void SendStatus(string text) =>
        SendText(new KernelReplyHeader(0, 0, 0, 0, ImageFormat.Jpeg, 0, 0, 0, null), text);

    private void SendText(KernelReplyHeader header, string text)
    {
        var count = Encoding.UTF8.GetBytes(text.AsSpan(0, Math.Min(text.Length, KernelFrames.TextBytesMax / 4)), _text);
        Send(header with { TextBytes = count }, _text.AsSpan(0, count));
    }

    private void Send(KernelReplyHeader header, ReadOnlySpan<byte> body)
    {
        header.Write(_replyHeader);
        StandardInput.Write(_replyHeader, body);
    }
}
