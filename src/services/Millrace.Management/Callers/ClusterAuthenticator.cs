using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Management.Regions;
using Millrace.Management.Responses;

namespace Millrace.Management.Callers;

/// <summary>Authenticates edges and webhook senders by their region's feed credential or the cluster secret.</summary>
internal sealed class ClusterAuthenticator(IOptions<CallerOptions> options, RegionRepository regions, TimeProvider time)
{
    private readonly AcceptedSecrets? _secrets =
        options.Value.SecretFile is { Length: > 0 } file ? AcceptedSecrets.Read(file) : null;

    /// <summary>
    /// Verifies the secret in the request. For the cluster secret, a successful result does not identify a caller,
    /// because all edges and webhook senders share that secret.
    /// </summary>
    public async ValueTask<Result<ManagementCaller, Problem>> AuthenticateAsync(HttpContext context)
    {
        if (Bearer.GetToken(context.Request) is not { } token) return Reject();
        var now = time.GetUtcNow();
        if (await regions.AuthenticateAsync(token, now, context.RequestAborted) is { } region)
            return new ManagementCaller { Region = region };
        if (_secrets?.Contains(token) == true) return new ManagementCaller();
        if (!await regions.IsRetiredAsync(token, now, context.RequestAborted)) return Reject();
        context.Response.Headers[IdentityProtocol.CredentialRetiredHeader] = "true";
        return Reject("The feed credential was retired.");
    }

    private static Problem Reject(string found = "") =>
        Problem.Create(ProblemKinds.SecretUnknown, found) with { Challenge = Bearer.Realm, ClosesConnection = true };
}
