using System.Buffers;
using System.IO.Pipelines;
using Millrace.Core.Identity;

namespace Millrace.Identity.Feed;

/// <summary>Reads lines of at most <see cref="IdentitySerializer.BytesMax"/> bytes from a stream.</summary>
internal sealed class LineReader(Stream stream)
{
    private const int BufferBytes = 1 << 16;

    private readonly PipeReader _pipe = PipeReader.Create(stream, new(bufferSize: BufferBytes, leaveOpen: true));

    /// <summary>
    /// Reads the next line, or returns null at the end of the stream. The last line does not need a terminator.
    /// </summary>
    /// <exception cref="InvalidDataException">The line is too long.</exception>
    /// <exception cref="IOException">The stream was interrupted.</exception>
    public async ValueTask<byte[]?> ReadAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var read = await _pipe.ReadAsync(cancellationToken);
            var buffer = read.Buffer;
            if (buffer.PositionOf((byte)'\n') is { } end)
                return Take(buffer.Slice(0, end), buffer.GetPosition(1, end));
            if (buffer.Length > IdentitySerializer.BytesMax) throw TooLong();
            if (read.IsCompleted) return buffer.IsEmpty ? null : Take(buffer, buffer.End);
            _pipe.AdvanceTo(buffer.Start, buffer.End);
        }
    }

    private byte[] Take(ReadOnlySequence<byte> line, SequencePosition next)
    {
        if (line.Length > IdentitySerializer.BytesMax) throw TooLong();
        var text = line.ToArray();
        _pipe.AdvanceTo(next);
        return text;
    }

    private static InvalidDataException TooLong() => new($"A line is longer than {IdentitySerializer.BytesMax} bytes.");
}
