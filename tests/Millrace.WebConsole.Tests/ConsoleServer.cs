using System.Net;
using System.Text.Json.Nodes;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.WebConsole.Tests;

/// <summary>A <c>millrace</c> process that serves the console on a free port.</summary>
public sealed class ConsoleServer : IAsyncDisposable
{
    private static readonly string[] AllScopes = ["convert", "jobs", "usage", "account"];

    private readonly MillraceProcess _process;
    private readonly TemporaryDirectory? _ownedData;
    private int _operators;

    private ConsoleServer(MillraceProcess process, string dataPath, TemporaryDirectory? ownedData) =>
        (_process, DataPath, _ownedData) = (process, dataPath, ownedData);

    /// <summary>The public URL, with a trailing slash.</summary>
    public Uri Url => new(_process.Url);

    public Uri AdminUrl => Path.Combine(DataPath, "management.url") is var file && File.Exists(file)
        ? new Uri(File.ReadAllText(file).Trim())
        : Url;

    public string DataPath { get; }

    public string OwnerToken => File.ReadAllText(Path.Combine(DataPath, "operator.secret")).Trim();

    public int ProcessId => _process.Id;

    /// <summary>The process's standard output.</summary>
    public string Output => _process.OutputText;

    /// <summary>The process's log.</summary>
    public string Log => _process.Errors;

    /// <summary>Starts <c>millrace serve</c> with a new data directory.</summary>
    public static Task<ConsoleServer> ServeAsync(params string[] arguments) => ServeAsync(
        arguments,
        ("WebConsole__RecheckInterval", "00:00:01"), ("Proxies__Trusted__0", "127.0.0.1"),
        ("Outbound__AllowHttp", "true"), ("Outbound__AllowedNetworks__0", "127.0.0.1/32"),
        ("Limits__AllowVideo", "true"), ("Management__Store__BudgetInterval", "00:00:01"),
        ("Metering__BatchInterval", "00:00:01"), ("Webhooks__Sender__LookInterval", "00:00:00.500"));

    /// <summary>Starts <c>millrace serve</c> with a new data directory, and with only the given settings.</summary>
    public static Task<ConsoleServer> ServeAsync(string[] arguments, params (string Name, string Value)[] environment)
    {
        var data = new TemporaryDirectory();
        var process = MillraceProcess.Start(MillraceProcess.ServeArguments(data.Path, arguments), environment);
        return new ConsoleServer(process, data.Path, data).WaitUntilReadyAsync();
    }

    /// <summary>Starts <c>millrace manage</c>. The directory must contain <c>operator.secret</c>.</summary>
    public static Task<ConsoleServer> ManageAsync(string dataPath, params (string Name, string Value)[] environment)
    {
        var process = MillraceProcess.Start(
            ["manage", "--urls", "http://127.0.0.1:0", "--database", Path.Combine(dataPath, "management.db")],
            [("Management__Callers__OwnerFile", Path.Combine(dataPath, "operator.secret")), .. environment]);
        return new ConsoleServer(process, dataPath, null).WaitUntilReadyAsync();
    }

    /// <summary>Creates a client for the public URL that neither follows redirects nor stores cookies.</summary>
    public HttpClient CreateClient(string? credential = null) =>
        new(new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false })
        {
            BaseAddress = Url,
            DefaultRequestHeaders = { Authorization = credential is null ? null : new("Bearer", credential) },
        };

    /// <summary>Calls the admin API as an owner, asserts success and returns the response's JSON, if any.</summary>
    public async Task<JsonNode?> AdminAsync(HttpMethod method, string path, object? body = null)
    {
        using var client = CreateClient(OwnerToken);
        using var request = new HttpRequestMessage(method, new Uri(AdminUrl, path));
        request.Content = body is null ? null : JsonContent.Create(body);
        using var response = await client.SendAsync(request, TestContext.Current.CancellationToken);
        var text = await response.Content.ReadAsStringAsync(TestContext.Current.CancellationToken);
        Assert.True(response.IsSuccessStatusCode, $"{method} {path}: {text}");
        return text.Length == 0 ? null : JsonNode.Parse(text);
    }

    /// <summary>Creates a tenant on the standard plan, with a key that has the given scopes or all scopes.</summary>
    public async Task<TestTenant> CreateTenantAsync(string name, params string[] scopes)
    {
        var tenant = await AdminAsync(HttpMethod.Post, "admin/v1/tenants", new { name, plan = "standard" });
        var id = (string)tenant!["id"]!;
        var key = await AdminAsync(
            HttpMethod.Post, $"admin/v1/tenants/{id}/keys",
            new { name = "console", scopes = scopes.Length > 0 ? scopes : AllScopes });
        return new(id, (string)key!["key"]!, (string)key["id"]!);
    }

    /// <summary>Creates an operator and returns the token.</summary>
    public async Task<string> CreateOperatorAsync(string role, string? name = null) => (string)(await AdminAsync(
        HttpMethod.Post, "admin/v1/operators", new { name = name ?? $"{role}-{++_operators}", role }))!["token"]!;

    /// <summary>Starts a shutdown, and waits until the readiness check fails.</summary>
    public async Task BeginDrainAsync()
    {
        _process.Signal(Signals.Terminate);
        using var client = CreateClient();
        await Wait.UntilAsync(
            async () =>
            {
                using var response = await client.GetAsync("health/ready", TestContext.Current.CancellationToken);
                return response.StatusCode == HttpStatusCode.ServiceUnavailable;
            },
            "the server is draining");
    }

    /// <summary>Shuts the process down gracefully and asserts that it succeeds.</summary>
    public async Task StopAsync()
    {
        _process.Signal(Signals.Terminate);
        Assert.Equal(0, await _process.WaitForExitAsync());
    }

    public async ValueTask DisposeAsync()
    {
        await _process.DisposeAsync();
        _ownedData?.Dispose();
    }

    private async Task<ConsoleServer> WaitUntilReadyAsync()
    {
        try
        {
            await _process.WaitUntilReadyAsync();
            return this;
        }
        catch
        {
            await DisposeAsync();
            throw;
        }
    }
}

/// <summary>A tenant and one of its API keys.</summary>
public sealed record TestTenant(string Id, string Key, string KeyId);
