using System.Buffers;
using Microsoft.Win32.SafeHandles;
using Millrace.Core.Objects;
using Millrace.Primitives;

namespace Millrace.Storage.Files;

/// <summary>A read-only stream over a byte range of a file.</summary>
internal sealed class FileRangeStream : SequentialReadStream
{
    private const int BufferBytes = 512 * 1024;

    private readonly SafeFileHandle _file;
    private readonly ObjectKey _key;
    private readonly long _offset;
    private readonly long _length;
    private readonly DiskThreads _disk;
    private byte[]? _preloaded;
    private byte[]? _buffer;
    private long _position;

    private FileRangeStream(SafeFileHandle file, ObjectKey key, long offset, long length, DiskThreads disk) =>
        (_file, _key, _offset, _length, _disk) = (file, key, offset, length, disk);

    /// <summary>Opens the stream. Call this on a disk thread, because small ranges are read immediately.</summary>
    /// <param name="file">The file handle. The stream takes ownership of it.</param>
    /// <param name="key">The object key, for error messages.</param>
    public static FileRangeStream Open(SafeFileHandle file, ObjectKey key, long offset, long length, DiskThreads disk)
    {
        var range = new FileRangeStream(file, key, offset, length, disk);
        if (length > BufferBytes) return range;
        var whole = ArrayPool<byte>.Shared.Rent((int)length);
        if (RandomAccess.Read(file, whole.AsSpan(0, (int)length), offset) == length) range._preloaded = whole;
        else ArrayPool<byte>.Shared.Return(whole);
        return range;
    }

    public override long Length => _length;

    public override long Position => _position;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var target = buffer[..(int)Math.Min(buffer.Length, _length - _position)];
        if (target.IsEmpty) return 0;
        if (TryCopyPreloaded(target.Span)) return Advance(target.Length);

        // Read into a private buffer, because a canceled read could otherwise write to memory that the caller has
        // reused.
        var own = _buffer ?? ArrayPool<byte>.Shared.Rent((int)Math.Min(_length, BufferBytes));
        _buffer = null;
        var part = target.Length > own.Length ? target[..own.Length] : target;
        var count = await _disk.RunAsync(
            () => RandomAccess.Read(_file, own.AsSpan(0, part.Length), _offset + _position), cancellationToken);
        own.AsSpan(0, count).CopyTo(part.Span);
        _buffer = own;
        return Advance(count);
    }

    public override int Read(Span<byte> buffer)
    {
        var target = buffer[..(int)Math.Min(buffer.Length, _length - _position)];
        if (target.IsEmpty) return 0;
        if (TryCopyPreloaded(target)) return Advance(target.Length);
        try
        {
            return Advance(RandomAccess.Read(_file, target, _offset + _position));
        }
        catch (IOException exception) when (exception is not ObjectStoreException)
        {
            throw DiskFailure.From(exception, $"read '{_key}'");
        }
    }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    protected override void Dispose(bool disposing)
    {
        if (disposing) _file.Dispose();

        // After a canceled read, _buffer is null, so a buffer that is still in use is never returned to the pool.
        if (disposing && _buffer is { } own) ArrayPool<byte>.Shared.Return(own);
        if (disposing && _preloaded is { } read) ArrayPool<byte>.Shared.Return(read);
        (_buffer, _preloaded) = (null, null);
        base.Dispose(disposing);
    }

    private bool TryCopyPreloaded(Span<byte> target)
    {
        if (_preloaded is null) return false;
        _preloaded.AsSpan((int)_position, target.Length).CopyTo(target);
        return true;
    }

    private int Advance(int read)
    {
        if (read == 0)
        {
            throw ObjectStoreException.ForDamage(
                _key, $"The content file of '{_key}' is truncated. Restore it from a backup.");
        }
        _position += read;
        return read;
    }
}
