using System.Buffers;
using Microsoft.Win32.SafeHandles;
using Millrace.Core.Objects;

namespace Millrace.Storage.Files;

/// <summary>Some bytes of a file, as they are read.</summary>
internal sealed class FileRange : Stream
{
    private const int BufferBytes = 512 * 1024;

    private readonly SafeFileHandle _file;
    private readonly string _name;
    private readonly long _offset;
    private readonly long _length;
    private readonly DiskThreads _disk;
    private byte[]? _whole;
    private byte[]? _buffer;
    private long _position;

    private FileRange(SafeFileHandle file, string name, long offset, long length, DiskThreads disk) =>
        (_file, _name, _offset, _length, _disk) = (file, name, offset, length, disk);

    /// <summary>Begins to read; on a thread that may wait for the disk, as what is not long is read at once.</summary>
    /// <param name="file">Taken over.</param>
    /// <param name="name">Of the object, for messages.</param>
    /// <param name="offset">Of the first byte.</param>
    /// <param name="length">Bytes.</param>
    /// <param name="disk">Reads the rest.</param>
    public static FileRange Open(SafeFileHandle file, string name, long offset, long length, DiskThreads disk)
    {
        var range = new FileRange(file, name, offset, length, disk);
        if (length > BufferBytes) return range;
        var whole = ArrayPool<byte>.Shared.Rent((int)length);
        if (RandomAccess.Read(file, whole.AsSpan(0, (int)length), offset) == length) range._whole = whole;
        else ArrayPool<byte>.Shared.Return(whole);
        return range;
    }

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => _length;

    public override long Position
    {
        get => _position;
        set => throw new NotSupportedException();
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var wanted = buffer[..(int)Math.Min(buffer.Length, _length - _position)];
        if (wanted.IsEmpty) return 0;
        if (TakeFromWhole(wanted.Span)) return Count(wanted.Length);

        // Never into the caller's memory: a read that is abandoned may still write when that is in other hands.
        var own = _buffer ?? ArrayPool<byte>.Shared.Rent((int)Math.Min(_length, BufferBytes));
        _buffer = null;
        var part = wanted.Length > own.Length ? wanted[..own.Length] : wanted;
        var count = await _disk.RunAsync(
            () => RandomAccess.Read(_file, own.AsSpan(0, part.Length), _offset + _position), cancellationToken);
        own.AsSpan(0, count).CopyTo(part.Span);
        _buffer = own;
        return Count(count);
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override int Read(Span<byte> buffer)
    {
        var wanted = buffer[..(int)Math.Min(buffer.Length, _length - _position)];
        if (wanted.IsEmpty) return 0;
        if (TakeFromWhole(wanted)) return Count(wanted.Length);
        try
        {
            return Count(RandomAccess.Read(_file, wanted, _offset + _position));
        }
        catch (IOException exception) when (exception is not ObjectStoreException)
        {
            throw DiskFailure.Of(exception, $"read '{_name}'");
        }
    }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override void Flush()
    {
    }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing) _file.Dispose();

        // One that an abandoned read may still write to was let go.
        if (disposing && _buffer is { } own) ArrayPool<byte>.Shared.Return(own);
        if (disposing && _whole is { } read) ArrayPool<byte>.Shared.Return(read);
        (_buffer, _whole) = (null, null);
        base.Dispose(disposing);
    }

    private bool TakeFromWhole(Span<byte> wanted)
    {
        if (_whole is null) return false;
        _whole.AsSpan((int)_position, wanted.Length).CopyTo(wanted);
        return true;
    }

    private int Count(int read)
    {
        if (read == 0)
        {
            throw new ObjectStoreException(
                ObjectStoreFault.Broken, $"The file of '{_name}' is shorter than it was when it was opened.");
        }
        _position += read;
        return read;
    }
}
