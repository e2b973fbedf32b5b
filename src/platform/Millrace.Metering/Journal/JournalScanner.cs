using Microsoft.Win32.SafeHandles;

namespace Millrace.Metering.Journal;

/// <summary>
/// Reads the frames of one journal file sequentially, stopping at the first truncated or invalid frame.
/// </summary>
internal sealed class JournalScanner : IDisposable
{
    private const int BufferBytes = 128 * 1024;

    private readonly SafeFileHandle _handle;
    private readonly long _epoch;
    private readonly byte[] _buffer = new byte[BufferBytes];
    private int _start;
    private int _end;
    private int _length;

    private JournalScanner(SafeFileHandle handle, long epoch, JournalPosition place) =>
        (_handle, _epoch, Position) = (handle, epoch, place);

    /// <summary>The position after the last frame that was read.</summary>
    public JournalPosition Position { get; private set; }

    /// <summary>The payload of the last frame. Valid until the next call to <see cref="MoveNext"/>.</summary>
    public ReadOnlySpan<byte> Payload => _buffer.AsSpan(_start - _length, _length);

    /// <summary>Opens a file at its first frame. Returns null if the file has no valid header.</summary>
    /// <exception cref="IOException">The file could not be read.</exception>
    public static JournalScanner? Open(string folder, int number, long epoch)
    {
        var handle = OpenFile(folder, number);
        Span<byte> head = stackalloc byte[JournalFile.HeaderBytes];
        var read = RandomAccess.Read(handle, head, 0);
        if (JournalFile.ReadHeader(head[..read], epoch) is { } first)
            return new JournalScanner(handle, epoch, new(number, JournalFile.HeaderBytes, first - 1));
        handle.Dispose();
        return null;
    }

    /// <summary>Opens a file at a position saved from an earlier scan.</summary>
    /// <exception cref="IOException">The file could not be read.</exception>
    public static JournalScanner OpenAt(string folder, JournalPosition place, long epoch) =>
        new(OpenFile(folder, place.Number), epoch, place);

    /// <summary>Advances to the next frame. Returns false if there are no more valid frames.</summary>
    /// <exception cref="IOException">The file could not be read.</exception>
    public bool MoveNext()
    {
        if (_end - _start < JournalFile.PageBytes + JournalFrame.BytesMax) Fill();
        if (TryReadFrame()) return true;
        var gap = JournalFile.AlignToPage(Position.Offset) - Position.Offset;
        if (gap == 0) return false;
        Skip((int)gap);
        if (TryReadFrame()) return true;
        Skip(-(int)gap);
        return false;
    }

    public void Dispose() => _handle.Dispose();

    private static SafeFileHandle OpenFile(string folder, int number) => File.OpenHandle(
        JournalFile.GetPath(folder, number), FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);

    private bool TryReadFrame()
    {
        var sequence = Position.Sequence + 1;
        if (!JournalFrame.TryGetPayload(_buffer.AsSpan(_start, _end - _start), _epoch, sequence, out var payload))
            return false;
        _length = payload.Length;
        Skip(JournalFrame.HeaderBytes + _length);
        Position = Position with { Sequence = sequence };
        return true;
    }

    private void Skip(int bytes)
    {
        _start += bytes;
        Position = Position with { Offset = Position.Offset + bytes };
    }

    private void Fill()
    {
        _buffer.AsSpan(_start, _end - _start).CopyTo(_buffer);
        (_start, _end) = (0, _end - _start);
        while (_end < _buffer.Length)
        {
            var read = RandomAccess.Read(_handle, _buffer.AsSpan(_end), Position.Offset + _end);
            if (read == 0) break;
            _end += read;
        }

        // Pad with zeros after the end of the file, so that finished and preallocated files are read the same way.
        _buffer.AsSpan(_end).Clear();
        _end = _buffer.Length;
    }
}

/// <summary>A position in the journal.</summary>
/// <param name="Number">The file number.</param>
/// <param name="Offset">The byte offset within the file.</param>
/// <param name="Sequence">Sequence number of the record before this position.</param>
internal readonly record struct JournalPosition(int Number, long Offset, long Sequence);
