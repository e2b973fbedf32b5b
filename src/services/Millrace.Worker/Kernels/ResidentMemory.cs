using System.Buffers.Text;
using System.Globalization;

namespace Millrace.Worker.Kernels;

/// <summary>Reads a process's resident memory from /proc.</summary>
internal sealed class ResidentMemory(int processId) : IDisposable
{
    private readonly ProcFile _statm = new(string.Create(CultureInfo.InvariantCulture, $"/proc/{processId}/statm"));

    /// <summary>Returns the resident memory in bytes, or 0 if the process no longer exists.</summary>
    public long Read() => ReadField(1);

    /// <summary>Returns the part of the resident memory that maps files, such as libraries.</summary>
    public long ReadMapped() => ReadField(2);

    public void Dispose() => _statm.Dispose();

    private long ReadField(int index)
    {
        Span<byte> bytes = stackalloc byte[128];
        var text = bytes[.._statm.Read(bytes)];
        for (var skipped = 0; skipped < index; skipped++) text = text[(text.IndexOf((byte)' ') + 1)..];
        return Utf8Parser.TryParse(text, out long pages, out _) ? pages * Environment.SystemPageSize : 0;
    }
}
