using System.Text.Json.Serialization;
using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Operators;

/// <summary>The limits in <see cref="PlanTerms"/>. The initial values are the suggestions for a new plan.</summary>
public sealed class PlanLimits
{
    private const decimal Mega = 1_000_000;
    private const decimal Giga = 1_000_000_000;
    private const decimal Hour = 3600;

    /// <summary>The lanes that a plan can allow, and what they are used for.</summary>
    public static IReadOnlyList<(string Name, string Meaning)> AllLanes { get; } =
        [("interactive", "most conversions"), ("heavy", "expensive conversions"), ("bulk", "durable jobs")];

    public decimal RequestsPerSecond { get; set; } = 50;

    public int Burst { get; set; } = 100;

    public int InFlight { get; set; } = 20;

    public int JobsOpen { get; set; } = 1000;

    public long BytesMax { get; set; } = 25_000_000;

    public long PixelsMax { get; set; } = 50_000_000;

    public IReadOnlyList<string> Lanes { get; set; } = [.. AllLanes.Select(lane => lane.Name)];

    public long RetentionSeconds { get; set; } = 86_400;

    public long? StoredBytesMax { get; set; }

    [JsonIgnore]
    public decimal Megabytes { get => BytesMax / Mega; set => BytesMax = (long)(value * Mega); }

    [JsonIgnore]
    public decimal Megapixels { get => PixelsMax / Mega; set => PixelsMax = (long)(value * Mega); }

    [JsonIgnore]
    public decimal RetentionHours
    {
        get => Math.Round(RetentionSeconds / Hour, 4);
        set => RetentionSeconds = (long)Math.Round(value * Hour);
    }

    [JsonIgnore]
    public decimal? StoredGigabytes { get => StoredBytesMax / Giga; set => StoredBytesMax = (long?)(value * Giga); }

    public IEnumerable<(string Name, string Value)> Describe() =>
    [
        ("Requests per second", Format.Exact(RequestsPerSecond)),
        ("Burst", Format.Count(Burst)),
        ("Concurrent conversions", Format.Count(InFlight)),
        ("Unfinished jobs", Format.Count(JobsOpen)),
        ("Image size", Format.ExactBytes(BytesMax)),
        ("Image pixels", $"{Format.Exact(Megapixels)} megapixels"),
        ("Job retention", Format.ExactPeriod(RetentionSeconds)),
        ("Stored originals", StoredBytesMax is { } stored ? Format.ExactBytes(stored) : "No limit"),
        ("Lanes", string.Join(", ", Lanes)),
    ];

    public void SetLane(string lane, bool isAllowed) =>
        Lanes = [.. isAllowed ? Lanes.Union([lane]) : Lanes.Except([lane])];
}
