using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using Millrace.Hosting;
using Millrace.Hosting.Roles;
using Millrace.Hosting.Secrets;
using Millrace.Hosting.SingleServer;
using Spectre.Console;

namespace Millrace.Poison;

/// <summary>A client for the operator endpoints on an edge's internal listener.</summary>
internal sealed class EdgeOperatorClient : IDisposable
{
    private const int LimitMax = 1000;
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(10);
    private readonly HttpClient _client;

    private EdgeOperatorClient(Uri address, string secret)
    {
        _client = new HttpClient { BaseAddress = address, Timeout = TimeLimit };
        _client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", secret);
    }

    /// <summary>Connects to the server, runs an action and prints any error to stderr.</summary>
    /// <returns>An <see cref="ExitCode"/>.</returns>
    public static Task<int> RunAsync(TargetServer asked, Func<EdgeOperatorClient, Task<int>> act) =>
        RoleHost.GuardAsync(() => ExecuteAsync(asked, act));

    /// <summary>Prints the poison ledger as a table.</summary>
    public async Task<int> ListAsync(CancellationToken cancellationToken)
    {
        var list = await _client.GetFromJsonAsync<JsonElement[]>(
            $"/internal/v1/poison?limit={LimitMax}", cancellationToken);
        var table = new Table().AddColumns(
            "fingerprint", "strikes", "state", "tenant", "cause", "witness", "last", "until");
        foreach (var entry in list!)
        {
            table.AddRow([.. new[]
            {
                GetText(entry, "fingerprint"), GetText(entry, "strikes"),
                entry.GetProperty("quarantined").GetBoolean() ? "quarantined" : "suspect",
                GetText(entry, "tenant"), GetText(entry, "cause"), GetText(entry, "witness"), GetText(entry, "lastAt"),
                GetText(entry, "expiresAt"),
            }.Select(Markup.Escape)]);
        }
        ConsoleTable.Write(table);
        return ExitCode.Done;
    }

    public async Task<int> ReleaseAsync(string fingerprint, string operatorName, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(
            HttpMethod.Delete, "/internal/v1/poison/" + Uri.EscapeDataString(fingerprint));
        request.Headers.Add("Millrace-Operator", operatorName);
        using var response = await _client.SendAsync(request, cancellationToken);
        if (response.StatusCode == HttpStatusCode.NotFound)
        {
            return RoleHost.Fail($"'{fingerprint}' is not in the list of images that crashed a decoder. See 'millrace "
                + "poison list'.");
        }
        if (response.StatusCode == HttpStatusCode.BadRequest)
            return RoleHost.Fail((await response.Content.ReadAsStringAsync(cancellationToken)).Trim());
        response.EnsureSuccessStatusCode();
        Console.Out.WriteLine($"Released {fingerprint}.");
        return ExitCode.Done;
    }

    /// <summary>Purges images from the edge's cache.</summary>
    /// <param name="wanted">The query string that selects the images.</param>
    /// <param name="operatorName">The operator name to record in the log.</param>
    /// <param name="cancellationToken">Cancels the wait. The images might still be purged.</param>
    public async Task<int> PurgeAsync(string wanted, string operatorName, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Delete, "/internal/v1/pictures?" + wanted);
        request.Headers.Add("Millrace-Operator", operatorName);
        using var response = await _client.SendAsync(request, cancellationToken);
        if (response.StatusCode is HttpStatusCode.BadRequest or HttpStatusCode.ServiceUnavailable)
            return RoleHost.Fail((await response.Content.ReadAsStringAsync(cancellationToken)).Trim());
        response.EnsureSuccessStatusCode();
        var answer = await response.Content.ReadFromJsonAsync<JsonElement>(cancellationToken);
        Console.Out.WriteLine($"{_client.BaseAddress}: {GetText(answer, "purged")} purged.");
        return ExitCode.Done;
    }

    public void Dispose() => _client.Dispose();

    private static async Task<int> ExecuteAsync(TargetServer asked, Func<EdgeOperatorClient, Task<int>> act)
    {
        try
        {
            var (address, secretPath) = ResolveConnection(asked);
            ReadableSecrets.Warn(secretPath);
            using var operators = new EdgeOperatorClient(address, File.ReadLines(secretPath).First().Trim());
            return await act(operators);
        }
        catch (HttpRequestException exception)
        {
            return RoleHost.Fail(exception.StatusCode == HttpStatusCode.Unauthorized
                ? "The edge rejected the secret. Check that the secret file matches the one that the edge uses."
                : $"The request to the edge failed: {exception.Message}");
        }
        catch (TaskCanceledException)
        {
            return RoleHost.Fail($"The edge did not respond within {TimeLimit.TotalSeconds:0} s.");
        }
    }

    private static (Uri Address, string SecretPath) ResolveConnection(TargetServer asked) => asked switch
    {
        { Data: { } data, Edge: null, SecretFile: null } => DataDirectory.GetOperatorEndpoint(data),
        { Data: null, Edge: { } edge, SecretFile: { } secret } => (edge, secret.FullName),
        _ => throw new InvalidDataException(
            "Specify the server with --data DIR, or with --edge URL and --secret-file FILE."),
    };

    private static string GetText(JsonElement entry, string name) => entry.GetProperty(name).ToString();
}
