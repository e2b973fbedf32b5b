using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using Millrace.Edge.Http.Problems;

namespace Millrace.Edge.Http.Callers;

/// <summary>Parses the header that selects the tenant when API keys are disabled.</summary>
internal static partial class TenantHeader
{
    public const string Name = "Millrace-Tenant";

    /// <summary>The tenant of requests that do not send the header.</summary>
    public const string Default = "open";

    /// <summary>The service's own tenant name, which clients cannot use.</summary>
    public const string Reserved = "millrace";

    public static Result<string, Problem> Read(HttpRequest request)
    {
        if (!request.Headers.TryGetValue(Name, out var values)) return Default;
        var tenant = values.ToString();
        if (TenantPattern().IsMatch(tenant) && tenant != Reserved) return tenant;
        var found = $"The {Name} header must contain 1 to 64 characters from a-z, 0-9 and '-'. It must not start "
            + $"with '-' or be '{Reserved}'.";
        return Problem.Create(ProblemKinds.BadRequest, found) with { ClosesConnection = true };
    }

    [GeneratedRegex(@"^[a-z0-9][a-z0-9-]{0,63}\z")]
    private static partial Regex TenantPattern();
}
