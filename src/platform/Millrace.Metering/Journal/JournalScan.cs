using Microsoft.Win32.SafeHandles;

namespace Millrace.Metering.Journal;

/// <summary>
/// Reads the frames of one journal file sequentially, stopping at the first truncated or invalid frame.
/// </summary>
internal sealed class JournalScan : IDisposable
{
    private const int BufferBytes = 128 * 1024;

    private readonly SafeFileHandle _handle;
    private readonly long _epoch;
    private readonly byte[] _buffer = new byte[BufferBytes];
    private int _start;
    private int _end;
    private int _length;

    private JournalScan(SafeFileHandle handle, long epoch, JournalPlace place) =>
        (_handle, _epoch, Place) = (handle, epoch, place);

    /// <summary>The position after the last frame that was read.</summary>
    public JournalPlace Place { get; private set; }

    /// <summary>The payload of the last frame. Valid until the next call to <see cref="Next"/>.</summary>
    public ReadOnlySpan<byte> Payload => _buffer.AsSpan(_start - _length, _length);

    /// <summary>Opens a file at its first frame. Returns null if the file has no valid header.</summary>
    /// <exception cref="IOException">The file could not be read.</exception>
    public static JournalScan? Open(string folder, int number, long epoch)
    {
        var handle = OpenFile(folder, number);
        Span<byte> head = stackalloc byte[JournalFile.HeadBytes];
        var read = RandomAccess.Read(handle, head, 0);
        if (JournalFile.ReadHead(head[..read], epoch) is { } first)
            return new JournalScan(handle, epoch, new(number, JournalFile.HeadBytes, first - 1));
        handle.Dispose();
        return null;
    }

    /// <summary>Opens a file at a position saved from an earlier scan.</summary>
    /// <exception cref="IOException">The file could not be read.</exception>
    public static JournalScan OpenAt(string folder, JournalPlace place, long epoch) =>
        new(OpenFile(folder, place.Number), epoch, place);

    /// <summary>Advances to the next frame. Returns false if there are no more valid frames.</summary>
    /// <exception cref="IOException">The file could not be read.</exception>
    public bool Next()
    {
        if (_end - _start < JournalFile.PageBytes + JournalFrame.BytesMax) Fill();
        if (Find()) return true;
        var gap = JournalFile.PageAfter(Place.Offset) - Place.Offset;
        if (gap == 0) return false;
        Skip((int)gap);
        if (Find()) return true;
        Skip(-(int)gap);
        return false;
    }

    public void Dispose() => _handle.Dispose();

    private static SafeFileHandle OpenFile(string folder, int number) => File.OpenHandle(
        JournalFile.PathOf(folder, number), FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);

    private bool Find()
    {
        var sequence = Place.Sequence + 1;
        if (!JournalFrame.TryFind(_buffer.AsSpan(_start, _end - _start), _epoch, sequence, out var payload))
            return false;
        _length = payload.Length;
        Skip(JournalFrame.HeadBytes + _length);
        Place = Place with { Sequence = sequence };
        return true;
    }

    private void Skip(int bytes)
    {
        _start += bytes;
        Place = Place with { Offset = Place.Offset + bytes };
    }

    private void Fill()
    {
        _buffer.AsSpan(_start, _end - _start).CopyTo(_buffer);
        (_start, _end) = (0, _end - _start);
        while (_end < _buffer.Length)
        {
            var read = RandomAccess.Read(_handle, _buffer.AsSpan(_end), Place.Offset + _end);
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
internal readonly record struct JournalPlace(int Number, long Offset, long Sequence);
