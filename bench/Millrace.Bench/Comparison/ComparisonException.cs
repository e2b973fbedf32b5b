namespace Millrace.Bench.Comparison;

/// <summary>A comparison cannot produce a valid figure. The message is meant for the user.</summary>
internal sealed class ComparisonException(string message, Exception? cause = null) : Exception(message, cause);
