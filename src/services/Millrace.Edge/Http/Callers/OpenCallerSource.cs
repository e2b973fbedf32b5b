using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;

namespace Millrace.Edge.Http.Callers;

/// <summary>
/// Accepts requests without authentication, except those of other websites, and trusts the tenant that the client
/// names. Use this only on a loopback address.
/// </summary>
internal sealed class OpenCallerSource(IOptions<OpenOptions> options, BrowserOriginCheck origins) : ICallerSource
{
    public ValueTask<Result<Caller, Problem>> ReadAsync(HttpContext context)
    {
        var tenant = options.Value.HonoursTenantHeader ? TenantHeader.Read(context.Request) : TenantHeader.Default;
        if (!tenant.IsSuccess) return new(tenant.Error);
        if (BrowserOriginCheck.UsesState(context) && origins.Check(context.Request) is { } foreign) return new(foreign);
        return new(new Caller(tenant.Value, null, KeyScopes.All, null, null));
    }
}

/// <summary>Settings for running without API keys. Configuration section: <c>Edge:Open</c>.</summary>
public sealed record OpenOptions
{
    public const string Section = "Edge:Open";

    /// <summary>
    /// Whether the <c>Millrace-Tenant</c> header selects the tenant. If false, all requests belong to the tenant
    /// <c>open</c>. Default: true.
    /// </summary>
    public bool HonoursTenantHeader { get; init; } = true;
}
