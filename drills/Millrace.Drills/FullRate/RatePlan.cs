namespace Millrace.Drills.FullRate;

/// <summary>The size of a run.</summary>
/// <param name="Rates">The requests per second, which are tried in this order until one passes.</param>
internal sealed record RatePlan(int Tenants, IReadOnlyList<int> Rates, TimeSpan Duration)
{
    public const int Edges = 3;
    public const int ConversionsPerSecond = 20;

    public static RatePlan Mission { get; } = new(100_000, [10_000], TimeSpan.FromMinutes(10));

    public int Seconds => (int)Duration.TotalSeconds;
}
