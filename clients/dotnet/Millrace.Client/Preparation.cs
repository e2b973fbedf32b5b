namespace Millrace.Client;

/// <summary>The result of preparing the sizes of an original.</summary>
/// <param name="Conversions">The number of conversions that were started, or that a dry run would start.</param>
/// <param name="Prepared">The result of each entry.</param>
public sealed record Preparation(int Conversions, IReadOnlyList<PreparedSize> Prepared);

/// <summary>The result of preparing one image URL.</summary>
/// <param name="Options">The options of the URL.</param>
/// <param name="Formats">The formats that are cached, such as <c>webp</c>.</param>
/// <param name="Problem">The error, if at least one format could not be cached.</param>
public sealed record PreparedSize(string Options, IReadOnlyList<string> Formats, Problem? Problem = null);
