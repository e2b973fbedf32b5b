using Microsoft.AspNetCore.Http;
using Millrace.Core.Availability;
using Millrace.Management.Callers;

namespace Millrace.Management.Serving;

/// <summary>Classifies responses to operators, tenants and edges for the availability metrics.</summary>
internal sealed class ManagementResponseClassifier : IResponseClassifier
{
    public ServiceDefinition Service => ServiceDefinition.Management;

    public ResponseKind? Classify(HttpContext context, Endpoint? endpoint, bool hasEnded)
    {
        if (endpoint?.Metadata.GetMetadata<AccessPolicy>() is null or { Of: CallerKind.Everybody }) return null;
        if (context.RequestAborted.IsCancellationRequested) return ResponseKind.Unheard;
        return hasEnded && context.Response.StatusCode < StatusCodes.Status500InternalServerError
            ? ResponseKind.Good
            : ResponseKind.Bad;
    }
}
