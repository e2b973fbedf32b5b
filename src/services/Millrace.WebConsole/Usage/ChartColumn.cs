namespace Millrace.WebConsole.Usage;

/// <summary>One stacked bar of a <see cref="ColumnChart"/>.</summary>
/// <param name="Values">One value for each series.</param>
public sealed record ChartColumn(string Label, IReadOnlyList<long> Values);
