using Microsoft.AspNetCore.Http;
using Millrace.Core.Availability;
using Millrace.Management.Callers;

namespace Millrace.Management.Serving;

/// <summary>Classifies responses to operators, tenants and edges for the availability metrics.</summary>
internal sealed class AnswerClassifier : IAnswerClassifier
{
    public ServiceDefinition Service => ServiceDefinition.Management;

    public AnswerKind? Classify(HttpContext context, Endpoint? endpoint, bool hasEnded)
    {
        if (endpoint?.Metadata.GetMetadata<AccessPolicy>() is null or { Of: CallerKind.Everybody }) return null;
        if (context.RequestAborted.IsCancellationRequested) return AnswerKind.Unheard;
        return hasEnded && context.Response.StatusCode < StatusCodes.Status500InternalServerError
            ? AnswerKind.Good
            : AnswerKind.Bad;
    }
}
