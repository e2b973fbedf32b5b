using System.Buffers.Binary;
using System.Text;
using Millrace.Core.Buffers;
using Millrace.Core.WorkerProtocol;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.KernelProtocol;

namespace Millrace.Edge.Internal;

/// <summary>
/// Parses the kernel reply in the body of a result request. Declared lengths are checked against limits before they are
/// used.
/// </summary>
internal static class ResultReader
{
    /// <summary>Reads a conversion outcome.</summary>
    /// <param name="timing">The timing from the request headers.</param>
    /// <param name="imageBytesMax">The maximum image size in bytes.</param>
    /// <returns>The outcome, or null if the body is not a valid reply.</returns>
    /// <exception cref="IOException">The transfer was interrupted.</exception>
    public static async Task<ConversionOutcome?> ReadAsync(
        Stream body, ConversionTiming timing, long imageBytesMax, CancellationToken cancellationToken)
    {
        var head = new byte[KernelFrames.ReplyHeaderBytes];
        if (!await FillAsync(body, head, cancellationToken)) return null;
        var magic = BinaryPrimitives.ReadUInt32LittleEndian(head);
        if (magic != WorkerProtocolHttp.ResultMagic) return null;
        BinaryPrimitives.WriteUInt32LittleEndian(head, KernelFrames.Magic);
        if (KernelReplyHeader.Read(head, imageBytesMax) is not { Sequence: > 0 } header) return null;
        return header.Failure == 0
            ? await ReadImageAsync(body, header, timing, cancellationToken)
            : await ReadFailureAsync(body, header, timing, cancellationToken);
    }

    private static async Task<ConversionOutcome?> ReadFailureAsync(
        Stream body, KernelReplyHeader header, ConversionTiming timing, CancellationToken cancellationToken)
    {
        var text = new byte[header.TextBytes];
        var isWhole = await FillAsync(body, text, cancellationToken) && await IsAtEndAsync(body, cancellationToken);
        return isWhole && Enum.IsDefined((ConversionFailure)header.Failure)
            ? ConversionOutcome.From((ConversionFailure)header.Failure, Encoding.UTF8.GetString(text), timing)
            : null;
    }

    private static async Task<ConversionOutcome?> ReadImageAsync(
        Stream body, KernelReplyHeader header, ConversionTiming timing, CancellationToken cancellationToken)
    {
        if (header.TextBytes > 0) return null;
        var buffer = ImageBuffers.Rent(header.ImageBytes);
        var bytes = buffer.AsMemory(0, header.ImageBytes);
        var isWhole = false;
        try
        {
            isWhole = await FillAsync(body, bytes, cancellationToken) && await IsAtEndAsync(body, cancellationToken);
        }
        finally
        {
            if (!isWhole) ImageBuffers.Return(buffer);
        }
        return isWhole
            ? ConversionOutcome.From(
                new ConvertedImage(bytes, header.Format, header.Width, header.Height, header.Frames, header.Source!,
                    () => ImageBuffers.Return(buffer))
                { IsDamaged = header.IsDamaged, Warnings = header.Warnings },
                timing)
            : null;
    }

    private static async Task<bool> FillAsync(Stream body, Memory<byte> target, CancellationToken cancellationToken) =>
        await body.ReadAtLeastAsync(target, target.Length, throwOnEndOfStream: false, cancellationToken)
            == target.Length;

    private static async Task<bool> IsAtEndAsync(Stream body, CancellationToken cancellationToken) =>
        await body.ReadAsync(new byte[1], cancellationToken) == 0;
}
