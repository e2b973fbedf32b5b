using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using Millrace.Management.Responses;

namespace Millrace.Management.Callers;

/// <summary>Authenticates edges and webhook senders by the cluster secret.</summary>
internal sealed class ClusterAuthenticator
{
    private readonly AcceptedSecrets? _secrets;

    /// <summary>Reads the secret file, if one is configured.</summary>
    public ClusterAuthenticator(IOptions<CallerOptions> options)
    {
        var file = options.Value.SecretFile;
        if (file.Length > 0) _secrets = AcceptedSecrets.Read(file);
    }

    /// <summary>
    /// Verifies the cluster secret in the request. A successful result has no error and does not identify a caller,
    /// because all edges and webhook senders share the secret.
    /// </summary>
    public ManagementAuthResult Authenticate(HttpContext context)
    {
        var holds = _secrets is not null && Bearer.GetToken(context.Request) is { } token && _secrets.Contains(token);
        return holds
            ? default
            : ManagementAuthResult.Failure(
                Problem.Create(ProblemKinds.SecretUnknown) with { Challenge = Bearer.Realm, ClosesConnection = true });
    }
}
