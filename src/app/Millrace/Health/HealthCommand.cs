using System.CommandLine;
using Millrace.Hosting;
using Millrace.Roles;

namespace Millrace.Health;

/// <summary>The <c>millrace health</c> command, a readiness check for containers and scripts.</summary>
internal static class HealthCommand
{
    private static readonly Option<Uri> Server = RoleOptions.Address(
        "--server", "URL of the process to check: its client URL or its health URL.", "http://127.0.0.1:8080");

    private static readonly Option<int> Timeout = RoleOptions.Integer(
        "--timeout", "Response timeout in seconds, from 1 to 60.", otherwise: 3, least: 1, most: 60);

    public static Command Create()
    {
        var command = new Command(
            "health", "Checks whether a process is ready. Exits with 0 if so, or prints the reason and exits with 1.")
        {
            Server, Timeout,
        };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            using var handler = new SocketsHttpHandler { UseProxy = false };
            var (server, timeout) = (parsed.GetRequiredValue(Server), TimeSpan.FromSeconds(parsed.GetValue(Timeout)));
            return await CheckAsync(handler, server, "/health/ready", timeout, cancellationToken);
        });
        return command;
    }

    /// <summary>Requests a health endpoint, prints the outcome and returns an <see cref="ExitCode"/>.</summary>
    public static async Task<int> CheckAsync(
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
            Console.Error.WriteLine($"{server} is unreachable: {exception.Message}");
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            Console.Error.WriteLine($"{server} did not respond within {timeout.TotalSeconds:0} s.");
        }
        return ExitCode.Failed;
    }
}
