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
        command.SetAction((parsed, cancellationToken) => CheckAsync(
            parsed.GetRequiredValue(Server), TimeSpan.FromSeconds(parsed.GetValue(Timeout)), cancellationToken));
        return command;
    }

    private static async Task<int> CheckAsync(Uri server, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { Timeout = timeout };
        try
        {
            using var answer = await client.GetAsync(new Uri(server, "/health/ready"), cancellationToken);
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
