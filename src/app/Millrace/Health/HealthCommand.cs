using System.CommandLine;
using System.Net.Sockets;
using Millrace.Connections;
using Millrace.Core.Http;
using Millrace.Hosting;
using Millrace.Hosting.Imgproxy;
using Millrace.Hosting.Roles;
using Millrace.Roles;

namespace Millrace.Health;

/// <summary>The <c>millrace health</c> command, a readiness check for containers and scripts.</summary>
internal static class HealthCommand
{
    private const string ReadyPath = "/health/ready";

    private static readonly Option<Uri> Server = RoleOptions.Address(
        "--server", "URL of the process to check: its client URL or its health URL. Overrides IMGPROXY_BIND.",
        "http://127.0.0.1:8080");

    private static readonly Option<int> Timeout = RoleOptions.Integer(
        "--timeout", "Response timeout in seconds, from 1 to 60.", otherwise: 3, least: 1, most: 60);

    public static Command Create()
    {
        var command = new Command(
            "health", "Checks whether a process is ready. Exits with 0 if so, or prints the reason and exits with 1.")
        {
            Server, Timeout,
        };
        command.SetAction(
            (parsed, cancellationToken) => RoleHost.GuardAsync(() => RunAsync(parsed, cancellationToken)));
        return command;
    }

    /// <summary>Checks the local server with this listen URL, and returns an <see cref="ExitCode"/>.</summary>
    public static async Task<int> CheckListenerAsync(
        string listenUrl, string path, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var url = await ListenAddress.ResolveAsync(listenUrl, cancellationToken);
        if (url.StartsWith(ListenAddress.UnixPrefix, StringComparison.Ordinal))
        {
            using var unix = HttpHandlers.CreateInternal(sockets =>
                sockets.ConnectCallback = (_, token) => ConnectAsync(url[ListenAddress.UnixPrefix.Length..], token));
            return await CheckAsync(unix, new("http://localhost"), path, timeout, cancellationToken);
        }
        using var handler = HttpHandlers.CreateInternal();
        var server = new UriBuilder(url);
        if (server.Host is "0.0.0.0" or "[::]") server.Host = "127.0.0.1";
        return await CheckAsync(handler, server.Uri, path, timeout, cancellationToken);
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var timeout = TimeSpan.FromSeconds(parsed.GetValue(Timeout));
        if (parsed.GetResult(Server) is not { Implicit: false } && ImgproxyVariables.GetListenUrl() is { } listenUrl)
            return await CheckListenerAsync(listenUrl, ReadyPath, timeout, cancellationToken);
        using var handler = HttpHandlers.CreateInternal(CommandTls.Configure);
        return await CheckAsync(handler, parsed.GetRequiredValue(Server), ReadyPath, timeout, cancellationToken);
    }

    private static async Task<int> CheckAsync(
        HttpMessageHandler handler, Uri server, string path, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var client = new HttpClient(handler, disposeHandler: false) { Timeout = timeout };
        try
        {
            using var answer = await client.GetAsync(new Uri(server, path), cancellationToken);
            var text = (await answer.Content.ReadAsStringAsync(cancellationToken)).Trim();
            if (answer.IsSuccessStatusCode)
            {
                Console.Out.WriteLine("ready");
                return ExitCode.Done;
            }
            Console.Error.WriteLine($"{server} is not ready: {text}");
        }
        catch (HttpRequestException exception)
        {
            Console.Error.WriteLine($"{server} is unreachable: {CommandTls.Explain(exception, server)}");
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            Console.Error.WriteLine($"{server} did not respond within {timeout.TotalSeconds:0} s.");
        }
        return ExitCode.Failed;
    }

    private static async ValueTask<Stream> ConnectAsync(string path, CancellationToken cancellationToken)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
