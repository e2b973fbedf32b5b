using Microsoft.Win32.SafeHandles;

namespace Millrace.Storage.ImageSources.Local;

/// <summary>
/// Reads a file on the calling thread. On Linux, an asynchronous read blocks a pool thread just as long, and first
/// wakes another one.
/// </summary>
internal sealed class InlineFileStream(SafeFileHandle file) : FileStream(file, FileAccess.Read, bufferSize: 0)
{
    private readonly SafeFileHandle _file = file;

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var count = RandomAccess.Read(_file, buffer.Span, Position);
        Position += count;
        return new(count);
    }
}
