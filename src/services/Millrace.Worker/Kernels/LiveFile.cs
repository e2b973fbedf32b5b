using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Millrace.Worker.Kernels;

/// <summary>
/// A file of the system's, whose text is made when it is read; open from the start. Those of a kernel in /proc may be
/// hidden later (<c>hidepid</c>, systemd's <c>ProtectProc=</c>), as its memory is closed to others.
/// </summary>
internal sealed class LiveFile : IDisposable
{
    private const int BytesMax = 4096;
    private readonly SafeFileHandle? _file;

    public LiveFile(string path)
    {
        try
        {
            _file = File.OpenHandle(path, share: FileShare.ReadWrite);
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            // Dead already; what holds it will notice.
        }
    }

    /// <summary>Its text as it is now, at most 4 KiB; empty when what it tells of is gone.</summary>
    public string Read()
    {
        Span<byte> bytes = stackalloc byte[BytesMax];
        return Encoding.ASCII.GetString(bytes[..Read(bytes)]);
    }

    /// <summary>Reads its beginning.</summary>
    /// <returns>Bytes that were read; 0 when what it tells of is gone.</returns>
    public int Read(Span<byte> bytes)
    {
        if (_file is null || _file.IsClosed) return 0;
        try
        {
            return RandomAccess.Read(_file, bytes, fileOffset: 0);
        }
        catch (Exception gone) when (gone is IOException or ObjectDisposedException)
        {
            return 0;
        }
    }

    public void Dispose() => _file?.Dispose();
}
