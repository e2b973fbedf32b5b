using System.Buffers.Text;
using System.Globalization;

namespace Millrace.Worker.Kernels;

/// <summary>Reads a process's resident memory from /proc.</summary>
internal sealed class ResidentMemory(int processId) : IDisposable
{
    private readonly ProcFile _statm = new(string.Create(CultureInfo.InvariantCulture, $"/proc/{processId}/statm"));

    /// <summary>Returns the resident memory in bytes, or 0 if the process no longer exists.</summary>
    public long Read()
    {
        Span<byte> bytes = stackalloc byte[128];
        var text = bytes[.._statm.Read(bytes)];
        // The second field is the number of resident pages.
        return Utf8Parser.TryParse(text[(text.IndexOf((byte)' ') + 1)..], out long pages, out _)
            ? pages * Environment.SystemPageSize
            : 0;
    }

    public void Dispose() => _statm.Dispose();
}
