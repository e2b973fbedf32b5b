using System.Security.Cryptography;
using System.Text.Json.Nodes;

namespace Millrace.WebConsole.Api;

/// <summary>Selects the server and the credential for each API call, and identifies credentials.</summary>
internal sealed class ApiGateway(ConsoleEnvironment environment, ApiTransport transport) : IDisposable
{
    private const string KeyPrefix = "mr_";
    private const int ResponseBytesMax = 64 << 20;

    private readonly HttpClient _http = new(transport, disposeHandler: false)
    {
        Timeout = TimeSpan.FromSeconds(60),
        MaxResponseContentBufferSize = ResponseBytesMax,
    };

    public ApiConnection Connect(Func<string, ApiTarget> findTarget, Action? onRejected = null) =>
        new(_http, findTarget, onRejected);

    /// <summary>Returns the URL at which the visitor reaches the image API, or null if no region is known.</summary>
    public string? GetPublicUrl(Visitor visitor) =>
        environment.Edge is null ? visitor.User?.PublicUrl : visitor.Client.ServerUrl;

    /// <summary>Returns the image API. An operator's token is never sent to it.</summary>
    /// <exception cref="ApiException">No region is known.</exception>
    public ApiTarget FindEdge(Visitor visitor) => new(
        "image API",
        environment.Edge ?? (visitor.User?.PublicUrl is { } url
            ? new Uri(url + "/")
            : throw new ApiException(
                0, null, "No region serves this account. An operator must add one with 'millrace regions'.")),
        visitor.User is { Tenant: not null } user ? user.Credential : null, visitor.Client);

    public ApiTarget FindManagement(Visitor visitor, string path) =>
        new("management API", FindListener(path), visitor.User?.Credential, visitor.Client);

    /// <summary>Requests the current identity and permissions of a credential from the API.</summary>
    /// <exception cref="ApiException">The credential cannot use the console, or the API is unavailable.</exception>
    public async Task<ConsoleUser> IdentifyAsync(
        string credential, DateTimeOffset expiresAt, ClientInfo client, CancellationToken cancellationToken)
    {
        var user = new ConsoleUser(credential, expiresAt, null, null, null)
        {
            Session = RandomNumberGenerator.GetHexString(32, lowercase: true),
        };
        var api = Connect(path => FindManagement(new Visitor(user, client), path));
        if (environment.IsOpen)
        {
            await api.SendAsync(HttpMethod.Get, "internal/v1/status", null, cancellationToken);
            return user with { Operator = new("operator", OperatorRole.Owner) };
        }
        if (!credential.StartsWith(KeyPrefix, StringComparison.Ordinal))
        {
            var admin = await api.GetAsync<OperatorIdentity>("admin/v1/whoami", cancellationToken);
            var role = Enum.Parse<OperatorRole>(admin.Role, ignoreCase: true);
            return user with { Operator = new(admin.Name, role, admin.DisplayName), PublicUrl = admin.PublicUrl };
        }
        var own = await api.GetAsync<KeyIdentity>("v1/account/whoami", cancellationToken);
        if (!own.Scopes.Contains("account"))
            throw new ApiException(403, "scope-missing", "The console requires a key with the 'account' scope.");
        var isSite = own.Site == true;
        var isFreeSite = isSite && (await api.GetAsync<Account>("v1/account", cancellationToken)).IsFree;
        var tenant = new TenantUser(own.Tenant, own.Name, own.Key, own.Scopes, isSite, isFreeSite);
        return user with { Tenant = tenant, PublicUrl = own.PublicUrl };
    }

    /// <summary>Returns the visitor with the current identity of its credential.</summary>
    /// <inheritdoc cref="IdentifyAsync" path="/exception"/>
    public async Task<Visitor> RefreshAsync(Visitor visitor, CancellationToken cancellationToken)
    {
        if (visitor.User is not { } user) return visitor;
        var current = await IdentifyAsync(user.Credential, user.ExpiresAt, visitor.Client, cancellationToken);
        return new(current.WithDisplayName(user.Operator?.DisplayName) with { Session = user.Session }, visitor.Client);
    }

    public void Dispose() => _http.Dispose();

    private Uri FindListener(string path)
    {
        // On the public port of a single server, URLs are signed and explained for the address that the browser uses.
        if (path.StartsWith("v1/account/urls:", StringComparison.Ordinal))
            return environment.Edge ?? environment.Account;
        return path.StartsWith("v1/", StringComparison.Ordinal) ? environment.Account : environment.Admin;
    }

    private sealed record Account(Prices? Prices)
    {
        public bool IsFree => Prices is { MonthlyMicros: 0, Charges.Count: 0 };
    }

    private sealed record Prices(long MonthlyMicros, JsonArray Charges);
}
