using Microsoft.AspNetCore.Http;
using Millrace.Core.Availability;
using Millrace.Management.Callers;

namespace Millrace.Management.Serving;

/// <summary>Counts the requests of operators, tenants and edges.</summary>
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
