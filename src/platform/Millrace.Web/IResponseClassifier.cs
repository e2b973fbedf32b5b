using Microsoft.AspNetCore.Http;
using Millrace.Core.Availability;

namespace Millrace.Web;

/// <summary>Determines how a service's responses count toward its availability.</summary>
public interface IResponseClassifier
{
    ServiceDefinition Service { get; }

    /// <summary>Classifies a completed request. Returns null if the request is not counted.</summary>
    /// <param name="endpoint">
    /// The matched endpoint, passed separately because the exception handler removes it from the context.
    /// </param>
    /// <param name="hasEnded">False if the response was interrupted.</param>
    ResponseKind? Classify(HttpContext context, Endpoint? endpoint, bool hasEnded);
}
