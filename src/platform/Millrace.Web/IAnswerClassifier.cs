using Microsoft.AspNetCore.Http;
using Millrace.Core.Availability;

namespace Millrace.Web;

/// <summary>Says how a service's answers count towards its availability.</summary>
public interface IAnswerClassifier
{
    ServiceDefinition Service { get; }

    /// <summary>Returns null for a request that does not count.</summary>
    /// <param name="context">Its answer is over.</param>
    /// <param name="endpoint">What it was routed to; the exception handler removes that from the context.</param>
    /// <param name="hasEnded">False where the answer broke off.</param>
    AnswerKind? Classify(HttpContext context, Endpoint? endpoint, bool hasEnded);
}
