using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Identity;

namespace Millrace.WebConsole.Api;

/// <summary>The user of one browser tab, and the APIs that the tab's pages call.</summary>
public sealed class ConsoleSession
{
    private static readonly TenantUser OpenTenant = new("open", "open", null, ["convert", "jobs", "usage"]);

    private readonly ApiGateway _gateway;
    private readonly EndedSessions _ended;
    private readonly TimeProvider _time;
    private Visitor _visitor = null!;

    public ConsoleSession(IServiceProvider services, ConsoleEnvironment environment, TimeProvider time)
    {
        (_gateway, _time, IsOpen) = (services.GetRequiredService<ApiGateway>(), time, environment.IsOpen);
        _ended = services.GetRequiredService<EndedSessions>();
        // An edge can lag behind management and reject a new key, so only management's rejection ends the session.
        Edge = _gateway.Connect(_ => _gateway.FindEdge(_visitor));
        Management = _gateway.Connect(path => _gateway.FindManagement(_visitor, path), End);
    }

    /// <summary>Raised when the session expires or the API rejects its credential.</summary>
    internal event Action? Ended;

    /// <summary>Whether the server runs without API keys.</summary>
    public bool IsOpen { get; }

    public TenantUser? Tenant => IsOpen ? OpenTenant : _visitor.User?.Tenant;

    public OperatorUser? Operator => _visitor.User?.Operator;

    /// <summary>Whether the session has ended because its tenant is suspended.</summary>
    internal bool IsSuspended { get; private set; }

    /// <summary>The public URL of the image API without a trailing slash, or null if no region is known.</summary>
    public string? PublicUrl => _gateway.GetPublicUrl(_visitor);

    /// <summary>The image API: conversions, jobs and originals.</summary>
    public ApiConnection Edge { get; }

    /// <summary>The management API: <c>v1/account</c> for a tenant and <c>admin/v1</c> for an operator.</summary>
    public ApiConnection Management { get; }

    /// <summary>The edge's internal listener (<c>internal/v1</c>), which exists only if the server is open.</summary>
    public ApiConnection OperatorListener => Management;

    internal bool IsSignedIn => _visitor.User is not null;

    /// <summary>Returns whether the user has at least this role. Pages hide actions that would fail.</summary>
    public bool HasRole(OperatorRole role) => Operator?.Role >= role;

    public bool HasScope(string scope) => IsOpen
        || Tenant?.Scopes.Any(own => (KeyScopeNames.Parse(own).Expand() & KeyScopeNames.Parse(scope)) != 0) == true;

    internal void Begin(Visitor visitor) => _visitor = visitor;

    /// <summary>Refreshes the user's permissions, and ends the session if its credential is no longer valid.</summary>
    internal async Task RecheckAsync(CancellationToken cancellationToken)
    {
        if (_visitor.User is not { } user) return;
        if (user.ExpiresAt <= _time.GetUtcNow() || await _ended.ContainsAsync(user))
        {
            End();
            return;
        }
        try
        {
            _visitor = await _gateway.RefreshAsync(_visitor, cancellationToken);
        }
        catch (ApiException exception)
        {
            // An outage does not end the session. The pages report it, and the API still checks every call.
            IsSuspended = exception.Code == "tenant-suspended";
            if (exception.Status is 401 or 403) End();
        }
    }

    private void End() => Ended?.Invoke();
}
