using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using Millrace.Management.Responses;

namespace Millrace.Management.Callers;

/// <summary>Knows edges and senders by the cluster's secret.</summary>
internal sealed class ClusterCallers
{
    private readonly AcceptedSecrets? _secrets;

    /// <summary>Reads its file, where there is one.</summary>
    public ClusterCallers(IOptions<CallerOptions> options)
    {
        var file = options.Value.SecretFile;
        if (file.Length > 0) _secrets = AcceptedSecrets.Read(file);
    }

    /// <summary>Nobody, without a problem, when the secret is right.</summary>
    public CallerReading Read(HttpContext context)
    {
        var holds = _secrets is not null && Bearer.Of(context.Request) is { } token && _secrets.Have(token);
        return holds
            ? default
            : CallerReading.Of(Problem.Of(ProblemKinds.SecretUnknown) with { Challenge = Bearer.Realm, Closes = true });
    }
}
