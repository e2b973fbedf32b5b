namespace Millrace.WebConsole.Usage;

/// <summary>The response of the edge's usage route, which is the only source of usage with <c>--open</c>.</summary>
internal sealed record EdgeUsage(IReadOnlyList<EdgeUsageRow> Usage)
{
    public UsageReport ToReport()
    {
        List<UsageRow> rows = [.. Usage.Select(row => row.ToUsageRow())];
        return new([], rows, UsageTotal.Sum(rows), null);
    }
}

internal sealed record EdgeUsageRow(DateTimeOffset At, string Class, long Answers, long Billable, long BytesOut)
{
    public UsageRow ToUsageRow() => new(
        DateOnly.FromDateTime(At.UtcDateTime), "local", Class, Answers, Billable, Class == "hit" ? Answers : 0,
        BytesOut);
}
