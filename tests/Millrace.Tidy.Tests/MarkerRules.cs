using System.Text.RegularExpressions;

namespace Millrace.Tidy.Tests;

/// <summary>Rules against markers that postpone work or disable a check.</summary>
internal static partial class MarkerRules
{
    // Each pattern is written so that it does not match its own source text.
    private static readonly (Regex Pattern, string Advice)[] Forbidden =
    [
        (Postponed(), "Do the work now, or file an issue and write T\u004FDO(name): reason."),
        (Skipped(), "Tests must not be skipped. Fix the test or delete it."),
        (Vacuous(), "This assertion cannot fail. Assert the behavior under test."),
        (Missing(), "Implement the member, or omit it until it is needed."),
        (Disabled(), "Fix the warning, or give the reason in a // comment on the same line."),
        (Suppressed(), "Fix the warning, or give a Justification on the same line."),
    ];

    /// <summary>Finds every line that contains a forbidden marker.</summary>
    public static IEnumerable<Finding> Markers(TextFile file) =>
        from line in file.Lines.Index()
        from rule in Forbidden
        where rule.Pattern.IsMatch(line.Item)
        select file.At(line.Index + 1, rule.Advice);

    [GeneratedRegex(@"\b(T[O]DO|F[I]XME|H[A]CK)\b(?!\([\w.-]+\): \S)")]
    private static partial Regex Postponed();

    [GeneratedRegex(@"\bS[k]ip(Unless|When|Type|TestWithoutData)?\s*=(?![=>])|Assert\.S[k]ip|\[I[g]nore")]
    private static partial Regex Skipped();

    [GeneratedRegex(@"Assert\.(T[r]ue\(\s*true|F[a]lse\(\s*false)\b")]
    private static partial Regex Vacuous();

    [GeneratedRegex(@"N[o]tImplementedException")]
    private static partial Regex Missing();

    [GeneratedRegex(@"#p[r]agma warning disable(?!.*//\s*\S{3})")]
    private static partial Regex Disabled();

    [GeneratedRegex(@"\bS[u]ppressMessage(Attribute)?\((?!.*Justification = ""[^""\s])(?!.*//\s*\S{3})")]
    private static partial Regex Suppressed();
}
