using System.Globalization;
using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Millrace.Engines;
using Millrace.Engines.Postgres;

namespace Millrace.Harness.Running;

/// <summary>Runs the management replicas and their database, and performs operator actions on them.</summary>
internal sealed partial class RegionManagement : IAsyncDisposable
{
    private const string PasswordField = "Password=";
    private const string DatabaseName = "postgres";
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);

    private readonly PostgresServer? _database;
    private readonly string _timeouts;
    private readonly List<RoleProcess> _replicas = [];
    private readonly HashSet<string> _plans = [];
    private readonly HttpClient _client = new() { Timeout = RequestTimeout };

    private RegionManagement(PostgresServer? database, string timeouts) =>
        (_database, _timeouts) = (database, timeouts);

    public IReadOnlyList<RoleProcess> Replicas => _replicas;

    /// <exception cref="InvalidOperationException">Management uses SQLite.</exception>
    public PostgresServer Database => _database ?? throw new InvalidOperationException("Management uses SQLite.");

    /// <summary>The replicas' URLs, in the format of --management.</summary>
    public string Addresses => string.Join(',', _replicas.Select(replica => Text(replica.Start.Address)));

    /// <summary>The owner's token.</summary>
    public string Token { get; private set; } = "";

    /// <summary>The PostgreSQL connection string, and the password separately.</summary>
    public (string Place, string Password) Connection
    {
        get
        {
            // Pass the password in the environment, because every local user can read a command line.
            var parts = Database.ConnectionString(DatabaseName).Split(';').ToLookup(IsPassword);
            return (string.Join(';', parts[false]) + _timeouts, parts[true].Single()[PasswordField.Length..]);
        }
    }

    /// <summary>
    /// Starts the database and then the replicas in sequence. The first replica creates the owner's token.
    /// </summary>
    public static async Task<RegionManagement> StartAsync(RegionOptions options, CancellationToken cancellationToken)
    {
        var database = options.UsesSqlite ? null : await PostgresServer.StartAsync(
            Path.Combine(options.Folder, "postgres"), options.HostOf("postgres"), cancellationToken);
        var management = new RegionManagement(
            database, options.HasPackagedSettings ? "" : ";Timeout=3;Command Timeout=5");
        try
        {
            for (var i = 1; i <= options.Management; i++)
            {
                management._replicas.Add(await RoleProcess.StartAsync(
                    management.Replica(options, i, FreePort.Take()), cancellationToken));
            }
            var said = await File.ReadAllTextAsync(management._replicas[0].Start.LogPath, cancellationToken);
            management.Token = TokenText().Match(said).Value;
            management._client.DefaultRequestHeaders.Authorization =
                new AuthenticationHeaderValue("Bearer", management.Token);
            return management;
        }
        catch
        {
            await management.DisposeAsync();
            throw;
        }
    }

    /// <summary>Kills the database and then the replicas with SIGKILL.</summary>
    public async Task KillAsync()
    {
        await Database.KillAsync();
        foreach (var replica in _replicas) await replica.KillAsync();
    }

    /// <summary>Restarts the database and the replicas at their previous addresses.</summary>
    public async Task RestartAsync(CancellationToken cancellationToken)
    {
        await Database.StartAsync(cancellationToken);
        await StartReplicasAsync(cancellationToken);
    }

    /// <summary>Backs up the database with the documented procedure.</summary>
    public Task BackUpAsync(string path, CancellationToken cancellationToken) =>
        Database.BackUpAsync(DatabaseName, path, cancellationToken);

    /// <summary>Stops the replicas gracefully and restores a backup.</summary>
    public async Task RestoreAsync(string path, CancellationToken cancellationToken)
    {
        foreach (var replica in _replicas) await replica.StopAsync();
        await Database.RestoreAsync(DatabaseName, path, cancellationToken);
    }

    /// <summary>Restarts the replicas at their previous addresses.</summary>
    public async Task StartReplicasAsync(CancellationToken cancellationToken)
    {
        for (var i = 0; i < _replicas.Count; i++)
        {
            await _replicas[i].DisposeAsync();
            _replicas[i] = await RoleProcess.StartAsync(_replicas[i].Start, cancellationToken);
        }
    }

    /// <summary>Records the new process of a restarted role, if the role is a replica.</summary>
    public void Replace(RoleProcess previous, RoleProcess current)
    {
        if (_replicas.IndexOf(previous) is >= 0 and var index) _replicas[index] = current;
    }

    /// <summary>Sends a request to a replica and parses the response.</summary>
    /// <exception cref="HttpRequestException">The request failed.</exception>
    public async Task<JsonNode?> SendAsync(
        HttpMethod method, string path, JsonNode? body, CancellationToken cancellationToken, int replica = 0)
    {
        using var request = new HttpRequestMessage(method, new Uri(_replicas[replica].Start.Address, path));
        if (body is not null) request.Content = JsonContent.Create(body);
        using var answer = await _client.SendAsync(request, cancellationToken);
        var text = await answer.Content.ReadAsStringAsync(cancellationToken);
        if (!answer.IsSuccessStatusCode) throw new HttpRequestException($"{method} {path}: {text}");
        return text.Length == 0 ? null : JsonNode.Parse(text);
    }

    /// <summary>Creates or replaces a resource.</summary>
    /// <exception cref="HttpRequestException">The request failed.</exception>
    public async Task PutAsync(string path, JsonNode body, CancellationToken cancellationToken)
    {
        var address = new Uri(_replicas[0].Start.Address, path);
        using var known = await _client.GetAsync(address, cancellationToken);
        using var request = new HttpRequestMessage(HttpMethod.Put, address) { Content = JsonContent.Create(body) };
        if (known.Headers.ETag is { } tag) request.Headers.IfMatch.Add(tag);
        using var answer = await _client.SendAsync(request, cancellationToken);
        if (answer.IsSuccessStatusCode) return;
        throw new HttpRequestException($"PUT {path}: {await answer.Content.ReadAsStringAsync(cancellationToken)}");
    }

    /// <summary>Creates a tenant on the plan <c>all</c>, and creates the plan if necessary.</summary>
    /// <returns>The tenant ID.</returns>
    public async Task<string> CreateTenantAsync(string name, CancellationToken cancellationToken)
    {
        var plans = await SendAsync(HttpMethod.Get, "/admin/v1/plans", null, cancellationToken);
        if (plans!["items"]!.AsArray().Count == 0)
            await SendAsync(HttpMethod.Put, "/admin/v1/plans/all", Plan(), cancellationToken);
        var tenant = new JsonObject { ["name"] = name, ["plan"] = "all" };
        return (await SendAsync(HttpMethod.Post, "/admin/v1/tenants", tenant, cancellationToken))!["id"]!.ToString();
    }

    /// <summary>Creates a tenant on a plan with the given rate limit, and creates the plan if necessary.</summary>
    /// <returns>The tenant ID.</returns>
    public async Task<string> CreateTenantAsync(string name, int perSecond, CancellationToken cancellationToken)
    {
        var plan = string.Create(CultureInfo.InvariantCulture, $"at-{perSecond}");
        if (_plans.Add(plan))
            await SendAsync(HttpMethod.Put, $"/admin/v1/plans/{plan}", Plan(perSecond), cancellationToken);
        var tenant = new JsonObject { ["name"] = name, ["plan"] = plan };
        return (await SendAsync(HttpMethod.Post, "/admin/v1/tenants", tenant, cancellationToken))!["id"]!.ToString();
    }

    /// <summary>Creates an API key.</summary>
    /// <returns>The key and its ID.</returns>
    public async Task<(string Text, string Id)> CreateKeyAsync(
        string tenant, CancellationToken cancellationToken, int replica = 0)
    {
        var requested = new JsonObject { ["name"] = "cluster", ["scopes"] = new JsonArray("convert", "jobs") };
        var made = await SendAsync(
            HttpMethod.Post, $"/admin/v1/tenants/{tenant}/keys", requested, cancellationToken, replica);
        return (made!["key"]!.ToString(), made["id"]!.ToString());
    }

    /// <summary>Creates a webhook endpoint.</summary>
    /// <returns>The endpoint's signing secret.</returns>
    public async Task<string> CreateEndpointAsync(
        string tenant, string name, string url, CancellationToken cancellationToken)
    {
        var made = await SendAsync(
            HttpMethod.Put, $"/admin/v1/tenants/{tenant}/endpoints/{name}", new JsonObject { ["url"] = url },
            cancellationToken);
        return made!["secret"]!.ToString();
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_replicas.Select(replica => replica.DisposeAsync().AsTask()));
        if (_database is not null) await _database.DisposeAsync();
        _client.Dispose();
    }

    private static JsonObject Plan(int perSecond = 10_000) => new()
    {
        ["currency"] = "EUR",
        ["charges"] = new JsonArray(
            Charge("standard-results"), Charge("cache-hits"), Charge("bytes-in"), Charge("bytes-out")),
        ["limits"] = new JsonObject
        {
            ["requestsPerSecond"] = perSecond,
            ["burst"] = perSecond,
            ["inFlight"] = 1_000,
            ["jobsOpen"] = 100_000,
            ["bytesMax"] = 1L << 30,
            ["pixelsMax"] = 1_000_000_000,
            ["lanes"] = new JsonArray("interactive", "heavy", "bulk"),
            ["retentionSeconds"] = 604_800,
        },
    };

    /// <summary>Returns a minimal price for a unit, so that an invoice has a line for it.</summary>
    public static JsonObject Charge(string unit) => new()
    {
        ["unit"] = unit,
        ["tiers"] = new JsonArray(new JsonObject { ["priceMicros"] = 1 }),
    };

    private RoleStart Replica(RegionOptions options, int number, int port)
    {
        var name = $"manage-{number}";
        var host = options.HostOf(name);
        var address = new Uri(string.Create(CultureInfo.InvariantCulture, $"http://{host.Address}:{port}"));
        var (place, password) = options.UsesSqlite ? (options.SqlitePath, "") : Connection;
        string[] arguments =
        [
            "manage", "--urls", Text(address), "--database", place,
            "--seal-file", options.SealPath, "--log", "json",
            .. options.ManagementArguments ?? ["--secret-file", options.SecretPath],
        ];
        if (options.HasPackagedSettings)
            arguments = [.. arguments, "--settings", Path.Combine(options.SettingsSource, "manage.json")];
        return new RoleStart(
            name, options.ProgramPath, arguments,
            new Dictionary<string, string> { ["PGPASSWORD"] = password },
            Path.Combine(options.Folder, name + ".log"), address, null)
        {
            Host = host,
        };
    }

    private static bool IsPassword(string part) => part.StartsWith(PasswordField, StringComparison.Ordinal);

    private static string Text(Uri address) => address.AbsoluteUri.TrimEnd('/');

    [GeneratedRegex("mo_[A-Za-z0-9_-]{43}")]
    private static partial Regex TokenText();
}
