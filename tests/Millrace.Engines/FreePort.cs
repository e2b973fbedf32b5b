using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;

namespace Millrace.Engines;

/// <summary>Finds TCP ports that are not in use, and returns each only once. Thread-safe.</summary>
public static class FreePort
{
    // The range is below the ephemeral port range. Otherwise a client that connects to a stopped engine could be
    // assigned the engine's own port and still occupy it when the engine restarts.
    private const int First = 20_000;
    private const int AfterLast = 32_000;
    private const int AttemptsMax = 1_000;

    // A port also looks free while its server is starting or restarting.
    private static readonly HashSet<int> Taken = [];

    /// <summary>Returns a free port on 127.0.0.1.</summary>
    /// <exception cref="InvalidOperationException">No free port was found.</exception>
    public static int Take() => TakeRange(1);

    /// <summary>Returns the first port of a range of consecutive free ports.</summary>
    /// <exception cref="InvalidOperationException">No free range was found.</exception>
    public static int TakeRange(int count)
    {
        for (var tries = 0; tries < AttemptsMax; tries++)
        {
            var port = RandomNumberGenerator.GetInt32(First, AfterLast - count);
            if (TryTake([.. Enumerable.Range(port, count)])) return port;
        }
        throw new InvalidOperationException($"No range of {count} free ports was found after {AttemptsMax} attempts.");
    }

    private static bool TryTake(int[] ports)
    {
        lock (Taken)
        {
            if (Taken.Overlaps(ports) || !ports.All(IsFree)) return false;
            Taken.UnionWith(ports);
            return true;
        }
    }

    private static bool IsFree(int port)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
