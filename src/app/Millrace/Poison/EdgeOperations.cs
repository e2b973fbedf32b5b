using System.Net;
using System.Text.Json;
using Millrace.Client;
using Millrace.Connections;
using Millrace.Hosting;
using Millrace.Hosting.Roles;
using Millrace.Hosting.SingleServer;
using Spectre.Console;

namespace Millrace.Poison;

/// <summary>Calls the operator endpoints on an edge's internal listener and prints the results.</summary>
internal sealed class EdgeOperations(MillraceClient client, Uri address)
{
    private const int LimitMax = 1000;
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(10);

    /// <summary>Connects to the server, runs an action and prints any error to stderr.</summary>
    /// <returns>An <see cref="ExitCode"/>.</returns>
    public static Task<int> RunAsync(TargetServer asked, Func<EdgeOperations, Task<int>> act) =>
        RoleHost.GuardAsync(async () =>
        {
            var (address, secretPath) = ResolveConnection(asked);
            var secret = SecretFile.Read(secretPath, "a secret");
            using var server = new ServerConnection(
                new() { BaseUrl = address, ApiKey = secret, MaxRetries = 0 }, TimeLimit);
            return await server.GuardAsync(
                "the edge", () => new EdgeOperations(server.Client, address).GuardAsync(act));
        });

    /// <summary>Prints the poison ledger as a table.</summary>
    public async Task<int> ListAsync(CancellationToken cancellationToken)
    {
        using var response = await client.SendAsync(
            () => new(HttpMethod.Get, $"/internal/v1/poison?limit={LimitMax}"), cancellationToken);
        var table = new Table().AddColumns(
            "fingerprint", "strikes", "state", "tenant", "cause", "witness", "last", "until");
        foreach (var entry in (await response.Content.ReadFromJsonAsync<JsonElement[]>(cancellationToken))!)
        {
            var isHeld = entry.TryGetProperty("heldUntil", out var until) && until.ValueKind != JsonValueKind.Null;
            table.AddRow([.. new[]
            {
                GetText(entry, "fingerprint"), GetText(entry, "strikes"),
                entry.GetProperty("quarantined").GetBoolean() ? "quarantined" : isHeld ? "held" : "suspect",
                GetText(entry, "tenant"), GetText(entry, "cause"), GetText(entry, "witness"), GetText(entry, "lastAt"),
                GetText(entry, isHeld ? "heldUntil" : "expiresAt"),
            }.Select(Markup.Escape)]);
        }
        ConsoleTable.Write(table);
        return ExitCode.Done;
    }

    public async Task<int> ReleaseAsync(string fingerprint, string operatorName, CancellationToken cancellationToken)
    {
        try
        {
            using var response = await DeleteAsync(
                "poison/" + Uri.EscapeDataString(fingerprint), operatorName, cancellationToken);
        }
        catch (MillraceException exception) when (exception.StatusCode == HttpStatusCode.NotFound)
        {
            return RoleHost.Fail($"'{fingerprint}' is not in the list of images that crashed a kernel. See 'millrace "
                + "quarantine list --strikes'.");
        }
        Console.Out.WriteLine($"Released {fingerprint}.");
        return ExitCode.Done;
    }

    /// <summary>Purges images from the edge's cache.</summary>
    /// <param name="tenant">The tenant ID.</param>
    /// <param name="filter">Further query parameters that select the images, each preceded by an ampersand.</param>
    /// <param name="operatorName">The operator name to record in the log.</param>
    /// <param name="cancellationToken">Cancels the wait. The images might still be purged.</param>
    public async Task<int> PurgeAsync(
        string tenant, string filter, string operatorName, CancellationToken cancellationToken)
    {
        using var response = await DeleteAsync(
            $"pictures?tenant={Uri.EscapeDataString(tenant)}{filter}", operatorName, cancellationToken);
        var result = await response.Content.ReadFromJsonAsync<JsonElement>(cancellationToken);
        if (result.TryGetProperty("unknownTenant", out _))
        {
            return ServerConnection.Reject($"The edge at {address} has no tenant '{tenant}'. See 'millrace tenants "
                + "list'. With --edge, specify the ID. URLs without a tenant belong to Pictures:Site, or to 'open'.");
        }
        Console.Out.WriteLine($"{address}: {GetText(result, "purged")} purged.");
        return ExitCode.Done;
    }

    private async Task<int> GuardAsync(Func<EdgeOperations, Task<int>> act)
    {
        try
        {
            return await act(this);
        }
        catch (MillraceException exception)
        {
            return RoleHost.Fail(exception.StatusCode switch
            {
                HttpStatusCode.Unauthorized =>
                    "The edge rejected the secret. Check that the secret file matches the one that the edge uses.",
                HttpStatusCode.BadRequest or HttpStatusCode.ServiceUnavailable => exception.Message,
                _ => $"The request to the edge failed: {exception.Message}",
            });
        }
    }

    private Task<HttpResponseMessage> DeleteAsync(
        string path, string operatorName, CancellationToken cancellationToken) => client.SendAsync(
        () => new(HttpMethod.Delete, "/internal/v1/" + path) { Headers = { { "Millrace-Operator", operatorName } } },
        cancellationToken);

    private static (Uri Address, string SecretPath) ResolveConnection(TargetServer asked) => asked switch
    {
        { Data: { } data, Edge: null, SecretFile: null } => DataDirectory.GetOperatorEndpoint(data),
        { Data: null, Edge: { } edge, SecretFile: { } secret } => (edge, secret.FullName),
        _ => throw new UsageException(
            "Specify the server with --data DIR, or with --edge URL and --secret-file FILE."),
    };

    private static string GetText(JsonElement entry, string name) => entry.GetProperty(name).ToString();
}
