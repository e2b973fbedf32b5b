using System.Net.Sockets;
using System.Text;

namespace Millrace.Worker.Kernels;

/// <summary>
/// Drains a kernel's stderr so that the kernel never blocks on a write, and retains the last 4 KiB for the crash log.
/// </summary>
internal sealed class StderrTail
{
    private const int BytesMax = 4 * 1024;
    private readonly byte[] _tail = new byte[BytesMax];
    private readonly Lock _lock = new();
    private long _written;

    /// <summary>Reads until the socket is closed, which happens when the kernel exits.</summary>
    public async Task DrainAsync(Socket errors)
    {
        var buffer = new byte[1024];
        try
        {
            int read;
            while ((read = await errors.ReceiveAsync(buffer)) > 0)
            {
                Append(buffer.AsSpan(0, read));
            }
        }
        catch (Exception closed) when (closed is SocketException or ObjectDisposedException)
        {
            // The connection was reset, or the worker closed the socket. No more output can arrive.
        }
    }

    /// <summary>Returns up to the last 4 KiB of output.</summary>
    public override string ToString()
    {
        lock (_lock)
        {
            var length = (int)Math.Min(_written, BytesMax);
            var bytes = new byte[length];
            for (var i = 0; i < length; i++)
            {
                bytes[i] = _tail[(_written - length + i) % BytesMax];
            }
            return Encoding.UTF8.GetString(bytes).Trim();
        }
    }

    private void Append(ReadOnlySpan<byte> bytes)
    {
        lock (_lock)
        {
            foreach (var value in bytes)
            {
                _tail[_written++ % BytesMax] = value;
            }
        }
    }
}
