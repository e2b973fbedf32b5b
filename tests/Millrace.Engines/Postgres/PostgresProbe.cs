using System.Buffers.Binary;
using System.Net.Sockets;
using System.Text;

namespace Millrace.Engines.Postgres;

/// <summary>Checks whether a PostgreSQL server or a connection pooler is ready.</summary>
internal static class PostgresProbe
{
    /// <summary>
    /// Returns true if the server requests authentication. An open port is not enough, because the server listens
    /// during recovery but rejects all connections.
    /// </summary>
    public static async Task<bool> IsReadyAsync(string host, int port, CancellationToken cancellationToken)
    {
        using var socket = new TcpClient();
        try
        {
            await socket.ConnectAsync(host, port, cancellationToken);
            var stream = socket.GetStream();
            await stream.WriteAsync(CreateStartupMessage(), cancellationToken);
            var answer = new byte[1];
            return await stream.ReadAsync(answer, cancellationToken) == 1 && answer[0] == (byte)'R';
        }
        catch (Exception exception) when (exception is SocketException or IOException)
        {
            return false;
        }
    }

    // The StartupMessage of protocol 3.0: length, protocol version, user and database.
    private static byte[] CreateStartupMessage()
    {
        var names = Encoding.ASCII.GetBytes($"user\0{PostgresPlan.User}\0database\0postgres\0\0");
        var message = new byte[8 + names.Length];
        BinaryPrimitives.WriteInt32BigEndian(message, message.Length);
        BinaryPrimitives.WriteInt32BigEndian(message.AsSpan(4), 3 << 16);
        names.CopyTo(message, 8);
        return message;
    }
}
