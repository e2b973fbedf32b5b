using Millrace.Core.Identity;

namespace Millrace.Identity.Snapshots;

/// <summary>Reads the lines of a snapshot file into one reusable buffer, which grows to fit the longest line.</summary>
internal sealed class SnapshotLineReader(Stream stream)
{
    private const int InitialBufferBytes = 1 << 20;

    private byte[] _buffer = new byte[InitialBufferBytes];
    private int _start;
    private int _end;

    /// <summary>
    /// Reads the next line without its terminator. The span is valid until the next call. Returns false if no complete
    /// line remains.
    /// </summary>
    public bool TryReadLine(out ReadOnlySpan<byte> line)
    {
        while (true)
        {
            var length = _buffer.AsSpan(_start, _end - _start).IndexOf((byte)'\n');
            if (length >= 0)
            {
                line = _buffer.AsSpan(_start, length);
                _start += length + 1;
                return true;
            }
            if (Fill()) continue;
            line = default;
            return false;
        }
    }

    private bool Fill()
    {
        _buffer.AsSpan(_start, _end - _start).CopyTo(_buffer);
        (_start, _end) = (0, _end - _start);
        if (_end == _buffer.Length)
        {
            if (_buffer.Length > IdentitySerializer.BytesMax) return false;
            Array.Resize(ref _buffer, _buffer.Length * 2);
        }
        var read = stream.Read(_buffer, _end, _buffer.Length - _end);
        _end += read;
        return read > 0;
    }
}
