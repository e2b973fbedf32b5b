using System.CommandLine;
using Millrace.Hosting;
using Millrace.Roles;

namespace Millrace.Health;

/// <summary>
/// <c>millrace health</c>: asks a member whether it is ready, for health checks of containers and scripts.
/// </summary>
internal static class HealthCommand
{
    private static readonly Option<Uri> Server = RoleOptions.Address(
        "--server", "The member: where it answers clients, or its health.", "http://127.0.0.1:8080");

    private static readonly Option<int> Timeout = RoleOptions.Whole(
        "--timeout", "Seconds that it may take to answer, 1 to 60.", otherwise: 3, least: 1, most: 60);

    public static Command Create()
    {
        var command = new Command("health", "Asks a member whether it is ready: exit code 0, or 1 with its reason.")
        {
            Server, Timeout,
        };
        command.SetAction((parsed, cancellationToken) => AskAsync(
            parsed.GetRequiredValue(Server), TimeSpan.FromSeconds(parsed.GetValue(Timeout)), cancellationToken));
        return command;
    }

    private static async Task<int> AskAsync(Uri server, TimeSpan timeout, CancellationToken cancellationToken)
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
            Console.Error.WriteLine($"{server} does not answer: {exception.Message}");
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            Console.Error.WriteLine($"{server} does not answer within {timeout.TotalSeconds:0} s.");
        }
        return ExitCode.Failed;
    }
}
