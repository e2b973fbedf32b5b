using System.Buffers.Binary;
using System.Globalization;
using System.IO.MemoryMappedFiles;
using Microsoft.Win32.SafeHandles;
using Millrace.Primitives.Files;

namespace Millrace.Metering.Journal;

/// <summary>
/// A journal file that is open for writing. The file contains a header with the epoch and first sequence number,
/// followed by frames and zero padding. The file is preallocated and memory-mapped, so a record reaches the operating
/// system without write(2), which can block on file system commits. One thread writes at a time while another flushes.
/// </summary>
/// <remarks>
/// The header has the text MRUSAGE1, the epoch, the first sequence number and a checksum. Numbers are little-endian.
/// </remarks>
internal sealed unsafe class JournalFile : IDisposable
{
    /// <summary>The file name extension. The base name is the file number.</summary>
    public const string Extension = ".journal";

    /// <summary>Size of the file header, in bytes.</summary>
    public const int HeaderBytes = 28;

    /// <summary>
    /// The page size of the file format, which is the same on every machine. After a flush, writing continues on the
    /// next page, leaving zeros in between, because a write to a memory page that is being flushed can block.
    /// </summary>
    public const int PageBytes = 4096;

    /// <summary>
    /// Number of bytes ahead of the write position that are touched in advance, so that the writer does not block on a
    /// page fault.
    /// </summary>
    private const int PrefaultBytes = 1024 * 1024;

    private static readonly byte[] Magic = "MRUSAGE1"u8.ToArray();
    private readonly SafeFileHandle _handle;
    private readonly MemoryMappedFile _map;
    private readonly MemoryMappedViewAccessor _view;
    private readonly byte* _bytes;
    private readonly int _length;
    private int _used;
    private int _flushed;
    private int _ready;
    private bool _isDirtyAgain;

    private JournalFile(SafeFileHandle handle, int number, int length)
    {
        (_handle, Number, _length) = (handle, number, length);
        _map = MemoryMappedFile.CreateFromFile(
            handle, null, length, MemoryMappedFileAccess.ReadWrite, HandleInheritability.None, leaveOpen: true);
        _view = _map.CreateViewAccessor(0, length);
        _view.SafeMemoryMappedViewHandle.AcquirePointer(ref _bytes);
        Prefault();
    }

    /// <summary>The file's number within the epoch, starting at 1.</summary>
    public int Number { get; }

    /// <summary>Number of bytes written.</summary>
    public int Bytes => Volatile.Read(ref _used);

    /// <summary>
    /// The free space in bytes, excluding the rest of the current page if a maximum-size frame no longer fits in it.
    /// </summary>
    public int RemainingBytes => _length - GetFrameOffset(Bytes, JournalFrame.BytesMax);

    /// <summary>
    /// Creates and preallocates a file without writing its header. The directory entry and allocation are durable when
    /// this method returns.
    /// </summary>
    /// <exception cref="IOException">The file could not be created. No partial file remains.</exception>
    public static JournalFile Create(string folder, int number, int bytes)
    {
        var path = GetPath(folder, number);
        SafeFileHandle? handle = null;
        try
        {
            handle = File.OpenHandle(
                path, FileMode.Create, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
            Disk.Reserve(handle, bytes);
            Disk.Flush(handle);
            DiskFlush.FlushDirectory(folder);
            return new JournalFile(handle, number, bytes);
        }
        catch
        {
            handle?.Dispose();
            File.Delete(path);
            throw;
        }
    }

    /// <summary>Returns the path of a journal file.</summary>
    public static string GetPath(string folder, int number) =>
        Path.Combine(folder, number.ToString("D8", CultureInfo.InvariantCulture) + Extension);

    /// <summary>Parses a file header.</summary>
    /// <returns>
    /// The sequence number of the first frame, or null if the header is invalid or belongs to another epoch.
    /// </returns>
    public static long? ReadHeader(ReadOnlySpan<byte> head, long epoch)
    {
        if (head.Length < HeaderBytes || !head.StartsWith(Magic)) return null;
        var first = BinaryPrimitives.ReadInt64LittleEndian(head[16..]);
        var check = BinaryPrimitives.ReadUInt32LittleEndian(head[24..]);
        var isSound = BinaryPrimitives.ReadInt64LittleEndian(head[8..]) == epoch
            && check == JournalFrame.ComputeChecksum(epoch, first, Magic);
        return isSound ? first : null;
    }

    /// <summary>Rounds an offset up to a page boundary.</summary>
    public static long AlignToPage(long offset) => (offset + PageBytes - 1) / PageBytes * PageBytes;

    /// <summary>Writes the file header.</summary>
    public void WriteHeader(long epoch, long first)
    {
        Span<byte> head = stackalloc byte[HeaderBytes];
        Magic.CopyTo(head);
        BinaryPrimitives.WriteInt64LittleEndian(head[8..], epoch);
        BinaryPrimitives.WriteInt64LittleEndian(head[16..], first);
        BinaryPrimitives.WriteUInt32LittleEndian(head[24..], JournalFrame.ComputeChecksum(epoch, first, Magic));
        Append(head);
    }

    /// <summary>Appends a frame. The caller must ensure that the file has enough space.</summary>
    public void Append(ReadOnlySpan<byte> frame)
    {
        var at = GetFrameOffset(_used, frame.Length);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(frame.Length, _length - at);
        Disk.Copy(frame, _bytes + at);
        Volatile.Write(ref _used, at + frame.Length);
    }

    /// <summary>Moves the write position to the next page boundary so that the preceding data can be flushed.</summary>
    public void AdvanceToNextPage() => Volatile.Write(ref _used, (int)Math.Min(AlignToPage(_used), _length));

    /// <summary>Flushes the data up to the specified offset. Call <see cref="AdvanceToNextPage"/> first.</summary>
    /// <exception cref="IOException">The flush failed. The next call retries the same range.</exception>
    public void Flush(int through)
    {
        if (through <= _flushed) return;
        try
        {
            // The operating system marks pages as clean even if their flush failed, so make them dirty again.
            if (_isDirtyAgain) Touch(_flushed / PageBytes * PageBytes, through);
            // Only the start of the mapping is aligned for every size of memory page. Clean pages are not written.
            Disk.FlushMemory(_bytes, through);
        }
        catch (IOException)
        {
            _isDirtyAgain = true;
            throw;
        }
        (_flushed, _isDirtyAgain) = (through, false);
        Prefault();
    }

    /// <summary>Flushes the file, releases the unused preallocated space, and closes the file.</summary>
    /// <exception cref="IOException">A disk operation failed.</exception>
    public void Finish()
    {
        Flush(Bytes);
        RandomAccess.SetLength(_handle, Bytes);
        Disk.Flush(_handle);
        Dispose();
    }

    public void Dispose()
    {
        if (_handle.IsClosed) return;
        _view.SafeMemoryMappedViewHandle.ReleasePointer();
        _view.Dispose();
        _map.Dispose();
        _handle.Dispose();
    }

    private void Prefault()
    {
        var ready = (int)Math.Min(AlignToPage((long)Bytes + PrefaultBytes), _length);
        // Skip the current page, which is already prefaulted and may be receiving writes.
        Touch(Math.Max(_ready, (int)AlignToPage(Bytes)), ready);
        _ready = Math.Max(_ready, ready);
    }

    // The first write to a new or flushed page causes a page fault, which can block on the disk. Frames never use the
    // last byte of a page, so writing that byte does not race with the writer.
    private void Touch(int from, int until)
    {
        for (var at = from; at < until; at += PageBytes) Disk.Copy([0], _bytes + at + PageBytes - 1);
    }

    // A frame must fit within one page and must not use the page's last byte.
    private static int GetFrameOffset(int at, int length) =>
        at % PageBytes + length < PageBytes ? at : (int)AlignToPage(at);
}
