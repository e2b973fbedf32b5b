using System.Text.RegularExpressions;
using Millrace.Management.Callers;
using Millrace.Management.Operators;
using Millrace.Management.Responses;
using Millrace.Web.OpenApi;

namespace Millrace.Management.Routes;

/// <summary>Completes an operation with what follows from its path, its access policy and its body.</summary>
internal static partial class OperationDefaults
{
    public const string OperatorScheme = "operator";
    public const string KeyScheme = "key";

    /// <summary>The descriptions of the path parameters that accept a name instead of an ID.</summary>
    private static readonly Dictionary<string, string> PathDescriptions = new(StringComparer.Ordinal)
    {
        ["tenant"] = "Tenant ID or name.",
        ["key"] = "Key ID, or the name of a key that is neither revoked nor expired.",
    };

    /// <summary>The authentication and authorization errors for each kind of caller.</summary>
    private static readonly Dictionary<CallerKind, ProblemKind[]> AuthProblems = new()
    {
        [CallerKind.Operator] = [ProblemKinds.TokenMissing, ProblemKinds.TokenUnknown, ProblemKinds.RoleMissing],
        [CallerKind.Tenant] =
        [
            ProblemKinds.KeyMissing, ProblemKinds.KeyUnknown, ProblemKinds.ScopeMissing,
            ProblemKinds.TenantSuspended,
        ],
    };

    public static Operation Apply(Operation operation, string path, AccessPolicy access)
    {
        var isTenant = access.Of == CallerKind.Tenant;
        var names = PathPart().Matches(path).Select(part => part.Groups[1].Value).ToList();
        var inPath = names.Select(name => Schemas.InPath(name, PathDescriptions.GetValueOrDefault(name, "")));
        return operation with
        {
            Description = $"{DescribeAccess(access)}\n\n{operation.Description}".TrimEnd(),
            Tag = isTenant ? "account" : path.Split('/')[3],
            SecurityScheme = isTenant ? KeyScheme : OperatorScheme,
            Parameters = inPath.Concat(operation.Parameters),
            Problems = GetProblems(operation, access, acceptsNames: names.Any(PathDescriptions.ContainsKey)).Distinct(),
        };
    }

    private static string DescribeAccess(AccessPolicy access) => access switch
    {
        { AcceptsAnyScope: true } => "Requires an API key with any scope.",
        { Of: CallerKind.Tenant } => "Requires an API key with the `account` scope.",
        _ => $"Requires at least the `{access.Role.Name()}` role.",
    };

    private static List<ProblemKind> GetProblems(Operation operation, AccessPolicy access, bool acceptsNames)
    {
        List<ProblemKind> problems =
        [
            .. AuthProblems.GetValueOrDefault(access.Of, []), ProblemKinds.TooManyWrongKeys,
            ProblemKinds.DatabaseUnavailable, ProblemKinds.BadField, .. operation.Problems,
        ];
        if (operation.Body is not null) problems.AddRange(ProblemKinds.TooManyBytes, ProblemKinds.UnsupportedMediaType);
        if (operation.Parameters.Contains(VersionTag.IfMatch))
            problems.AddRange(ProblemKinds.PreconditionFailed, ProblemKinds.MatchRequired);
        if (acceptsNames) problems.AddRange(ProblemKinds.ResourceNotFound, ProblemKinds.NameAmbiguous);
        return problems;
    }

    [GeneratedRegex(@"\{([a-z]+)\}")]
    private static partial Regex PathPart();
}
