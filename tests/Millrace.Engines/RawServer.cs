using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Millrace.Engines;

/// <summary>A loopback server that gives a test control of each TCP connection, for what HTTP forbids.</summary>
public sealed class RawServer : IDisposable
{
    private readonly TcpListener _listener;
    private readonly ConcurrentQueue<Socket> _accepted = [];

    /// <param name="serve">Handles a connection, which stays open afterwards.</param>
    public RawServer(Func<NetworkStream, Task> serve, string address = "127.0.0.1")
    {
        _listener = new(IPAddress.Parse(address), 0);
        _listener.Start();
        _ = AcceptAsync(serve);
    }

    public string Authority => $"{_listener.LocalEndpoint}";

    public int Connections => _accepted.Count;

    /// <summary>Starts a server that sends any text as its response, and then closes the connection.</summary>
    public static RawServer RespondAndClose(string response) => new(async stream =>
    {
        await ReadRequestAsync(stream);
        await stream.WriteAsync(Encoding.UTF8.GetBytes(response));
        stream.Socket.Close();
    });

    public static async Task ReadRequestAsync(Stream stream)
    {
        using var reader = new StreamReader(stream, leaveOpen: true);
        string? line;
        do line = await reader.ReadLineAsync(); while (line is { Length: > 0 });
    }

    public static async Task RespondAsync(Stream stream, byte[] body, string connection = "close")
    {
        await ReadRequestAsync(stream);
        var head = $"HTTP/1.1 200 OK\r\nConnection: {connection}\r\nContent-Length: {body.Length}\r\n\r\n";
        await stream.WriteAsync((byte[])[.. Encoding.ASCII.GetBytes(head), .. body]);
    }

    public void Dispose()
    {
        _listener.Dispose();
        foreach (var socket in _accepted) socket.Dispose();
    }

    // Disposal ends the loop with an exception.
    private async Task AcceptAsync(Func<NetworkStream, Task> serve)
    {
        while (true)
        {
            var socket = await _listener.AcceptSocketAsync();
            _accepted.Enqueue(socket);
            _ = serve(new NetworkStream(socket));
        }
    }
}
