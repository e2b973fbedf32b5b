using System.Buffers.Binary;
using System.Net;
using System.Text;
using Millrace.Core.WorkerProtocol;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.KernelProtocol;

namespace Millrace.Worker.Edges;

/// <summary>
/// HTTP content that encodes a conversion outcome in the kernel reply format: header, text and image. The image is sent
/// without being copied.
/// </summary>
internal sealed class ResultContent : HttpContent
{
    private readonly byte[] _head;
    private readonly ReadOnlyMemory<byte> _image;

    /// <summary>
    /// Creates the content. The caller owns the outcome and must keep it alive until the content has been sent.
    /// </summary>
    public ResultContent(ConversionOutcome outcome)
    {
        var text = outcome.Image is null ? EncodeReason(outcome.Reason) : [];
        _image = outcome.Image?.Bytes ?? default;
        _head = new byte[KernelFrames.ReplyHeaderBytes + text.Length];
        CreateHeader(outcome, text.Length).Write(_head);
        BinaryPrimitives.WriteUInt32LittleEndian(_head, WorkerProtocolHttp.ResultMagic);
        text.CopyTo(_head, KernelFrames.ReplyHeaderBytes);
    }

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
        SerializeToStreamAsync(stream, context, CancellationToken.None);

    protected override async Task SerializeToStreamAsync(
        Stream stream, TransportContext? context, CancellationToken cancellationToken)
    {
        await stream.WriteAsync(_head, cancellationToken);
        await stream.WriteAsync(_image, cancellationToken);
    }

    protected override bool TryComputeLength(out long length)
    {
        length = _head.Length + _image.Length;
        return true;
    }

    // The sequence number is 1 because 0 denotes a hello frame.
    private static KernelReplyHeader CreateHeader(ConversionOutcome outcome, int textBytes) =>
        outcome.Image is { } image
        ? new(1, 0, 0, image.Bytes.Length, image.Format, image.Width, image.Height, image.Frames, image.Source)
        {
            IsDamaged = image.IsDamaged,
            Warnings = image.Warnings,
        }
        : new(1, (int)outcome.Failure!.Value, textBytes, 0, default, 0, 0, 0, null);

    private static byte[] EncodeReason(string reason)
    {
        var text = Encoding.UTF8.GetBytes(reason);
        return text.Length <= KernelFrames.TextBytesMax ? text : text[..KernelFrames.TextBytesMax];
    }
}
