namespace Millrace.Tidy.Tests;

/// <summary>One violation of a repository rule.</summary>
/// <param name="Path">The path relative to the repository root, with forward slashes.</param>
/// <param name="Line">The 1-based line number.</param>
/// <param name="Advice">A description of the problem and its fix.</param>
internal readonly record struct Finding(string Path, int Line, string Advice)
{
    public override string ToString() => $"{Path}:{Line}: {Advice}";
}
