using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Millrace.Worker.Kernels;

/// <summary>
/// A procfs or cgroup file that is opened once and reread on demand. The file is opened early because a kernel later
/// makes itself non-dumpable, after which <c>hidepid</c> or systemd's <c>ProtectProc=</c> can hide its /proc entries.
/// </summary>
internal sealed class ProcFile : IDisposable
{
    private const int BytesMax = 4096;
    private readonly SafeFileHandle? _file;

    public ProcFile(string path)
    {
        try
        {
            _file = File.OpenHandle(path, share: FileShare.ReadWrite);
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            // The process has already exited. Its owner detects that separately.
        }
    }

    /// <summary>
    /// Returns up to 4 KiB of the current content, or an empty string if the file is no longer readable.
    /// </summary>
    public string Read()
    {
        Span<byte> bytes = stackalloc byte[BytesMax];
        return Encoding.ASCII.GetString(bytes[..Read(bytes)]);
    }

    /// <summary>Reads from the start of the file.</summary>
    /// <returns>The number of bytes read, or 0 if the file is no longer readable.</returns>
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
