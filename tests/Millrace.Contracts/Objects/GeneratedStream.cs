using Millrace.Primitives;

namespace Millrace.Contracts.Objects;

/// <summary>A stream that computes each byte from its position, without buffering.</summary>
/// <param name="length">The total length in bytes.</param>
/// <param name="end">Creates an exception to throw at the end of the stream; null to end normally.</param>
public sealed class GeneratedStream(long length, Func<Exception>? end = null) : SequentialReadStream
{
    private long _position;

    /// <summary>Returns the byte at the given position.</summary>
    public static byte GetByte(long place) => (byte)((place * 31) ^ (place >> 13));

    /// <summary>Reads a stream to the end and compares each byte with the generated value.</summary>
    /// <returns>The number of bytes read.</returns>
    public static async Task<long> CheckAsync(Stream content, CancellationToken cancellationToken)
    {
        var buffer = new byte[64 * 1024];
        var place = 0L;
        while (await content.ReadAsync(buffer, cancellationToken) is > 0 and var read)
        {
            for (var i = 0; i < read; i++, place++)
            {
                if (buffer[i] != GetByte(place)) Assert.Fail($"Unexpected byte at position {place}.");
            }
        }
        return place;
    }

    /// <inheritdoc/>
    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        new(Task.Run(() => Read(buffer.Span), cancellationToken));

    /// <inheritdoc/>
    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    /// <inheritdoc/>
    public override int Read(Span<byte> buffer)
    {
        var count = (int)Math.Min(buffer.Length, length - _position);
        if (count == 0 && end is not null) throw end();
        for (var i = 0; i < count; i++) buffer[i] = GetByte(_position++);
        return count;
    }
}
