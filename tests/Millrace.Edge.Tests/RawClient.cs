using System.Net.Sockets;
using System.Text;

namespace Millrace.Edge.Tests;

/// <summary>A TCP client that sends arbitrary bytes, including requests that an HTTP library would not send.</summary>
internal sealed class RawClient : IDisposable
{
    private readonly TcpClient _tcp;
    private readonly NetworkStream _stream;

    private RawClient(TcpClient connected) => (_tcp, _stream) = (connected, connected.GetStream());

    public static Task<RawClient> ConnectAsync(EdgeServer server) => ConnectAsync(server.Address);

    public static async Task<RawClient> ConnectAsync(Uri address)
    {
        var tcp = new TcpClient();
        await tcp.ConnectAsync(address.Host, address.Port, TestContext.Current.CancellationToken);
        return new RawClient(tcp);
    }

    public ValueTask SendAsync(string text) =>
        _stream.WriteAsync(Encoding.Latin1.GetBytes(text), TestContext.Current.CancellationToken);

    public ValueTask SendAsync(ReadOnlyMemory<byte> bytes) =>
        _stream.WriteAsync(bytes, TestContext.Current.CancellationToken);

    public void EndSending() => _tcp.Client.Shutdown(SocketShutdown.Send);

    /// <summary>Closes the connection with a TCP reset.</summary>
    public void Reset() => _tcp.Client.Close(timeout: 0);

    /// <summary>Reads a response up to the end of its headers, and returns its status code.</summary>
    public async Task<string> ReadStatusAsync()
    {
        var (head, letter) = ("", new byte[1]);
        while (!head.EndsWith("\r\n\r\n", StringComparison.Ordinal))
        {
            await _stream.ReadExactlyAsync(letter, Cancel).AsTask().WaitAsync(EdgeServer.WaitTimeout, Cancel);
            head += (char)letter[0];
        }
        return head.Split(' ')[1];
    }

    /// <summary>Reads until the server closes or resets the connection.</summary>
    public async Task<string> ReadToEndAsync()
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        patience.CancelAfter(EdgeServer.WaitTimeout);
        var text = new StringBuilder();
        var buffer = new byte[4096];
        try
        {
            while (await _stream.ReadAsync(buffer, patience.Token) is > 0 and var read)
            {
                text.Append(Encoding.Latin1.GetString(buffer, 0, read));
            }
        }
        catch (IOException)
        {
        }
        return text.ToString();
    }

    public void Dispose() => _tcp.Dispose();
}
