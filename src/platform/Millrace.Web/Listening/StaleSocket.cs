using System.Net.Sockets;

namespace Millrace.Web.Listening;

/// <summary>Removes the Unix socket of a process that was killed, which would prevent every later start.</summary>
internal static class StaleSocket
{
    private const int NoSuchDevice = 6;

    public static async Task RemoveAsync(UnixDomainSocketEndPoint endpoint, CancellationToken cancellationToken)
    {
        var path = endpoint.ToString();
        if (!File.Exists(path) || !IsSocket(path)) return;
        using var probe = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await probe.ConnectAsync(endpoint, cancellationToken);
        }
        catch (SocketException exception) when (exception.SocketErrorCode == SocketError.ConnectionRefused)
        {
            File.Delete(path);
        }
    }

    // A regular file also refuses connections, but it can be opened.
    private static bool IsSocket(string path)
    {
        try
        {
            File.OpenHandle(path, access: FileAccess.ReadWrite).Dispose();
            return false;
        }
        catch (IOException exception)
        {
            return exception.HResult == NoSuchDevice;
        }
    }
}
