using Microsoft.AspNetCore.Http;
using Millrace.Core.Identity;

namespace Millrace.Edge.Http.Callers;

/// <summary>Identifies the caller of a request by API key, or by a header when keys are disabled.</summary>
internal interface ICallerSource
{
    /// <summary>Returns the caller of a request, or an authentication error.</summary>
    ValueTask<Result<Caller, Problem>> ReadAsync(HttpContext context);
}
