using Microsoft.AspNetCore.Http;
using Millrace.Core.Identity;
using Millrace.Edge.Http.Problems;
using Millrace.Identity.Following;
using Millrace.Web.Health;

namespace Millrace.Edge.Http.Health;

/// <summary>Tells a proxy whether to obtain a certificate for a host name, as Caddy's on-demand TLS asks.</summary>
/// <param name="identities">The tenants, or null in open mode, where no host name is assigned.</param>
internal sealed class HostCheck(IdentityCache? identities)
{
    public const string Path = "/health/host";

    public Task HandleAsync(HttpContext context) =>
        HealthEndpoints.WriteReadinessAsync(context, Check(context.Request.Query["domain"].ToString()));

    // A suspended tenant keeps its certificate, so that its visitors get the reason instead of a TLS error.
    private Problem? Check(string host)
    {
        if (identities is { UsableTable: null }) return Problem.Create(ProblemKinds.IdentityUnavailable);
        var standing = identities?.UsableTable?.FindHost(host.ToLowerInvariant()).Standing;
        if (standing is KeyStatus.Live or KeyStatus.Suspended) return null;
        return new(ProblemKinds.NotFound, "No tenant has the host name in the parameter 'domain'.");
    }
}
