using System.ComponentModel;

namespace Millrace.Core.Availability;

/// <summary>The availability in <see cref="ServiceInfo"/>.</summary>
public sealed record MeasuredAvailability(
    [property: Description("Describes the responses that are counted.")] string Counted,
    [property: Description("Describes the responses that are failures.")] string Bad,
    [property: Description("Describes the responses that are excluded.")] string Apart,
    [property: Description("The last 5 minutes, 1 hour and 30 days.")] IReadOnlyList<MeasuredWindow> Windows)
{
    [Description("The target for clientAvailability.")]
    public double? Objective { get; init; }

    internal static MeasuredAvailability Create(AvailabilityMeasure measure, IEnumerable<ResponseWindowSnapshot> read)
    {
        var windows = read.Select(window => MeasuredWindow.Create(window, measure.Objective));
        return new(measure.Counted, measure.Bad, measure.Apart, [.. windows]) { Objective = measure.Objective };
    }
}

public sealed record MeasuredWindow(
    string Window,
    [property: Description("The start of the window.")] DateTime Since,
    [property: Description("Whether the window is complete.")] bool Whole,
    [property: Description("Responses that succeeded.")] long Good,
    [property: Description("Responses that failed.")] long Bad,
    [property: Description("Requests that were rejected because of overload.")] long Shed,
    [property: Description("Responses that were lost because the client disconnected.")] long Unheard)
{
    [Description("good / (good + bad). Omitted if both are 0.")]
    public double? Availability { get; init; }

    [Description("The remaining error budget: 1 if nothing failed, 0 if it is used up, "
        + "and negative if it is exceeded.")]
    public double? BudgetLeft { get; init; }

    [Description("good / (good + bad + shed), the availability that clients experience. Omitted if all are 0.")]
    public double? ClientAvailability { get; init; }

    [Description("The remaining error budget if shed requests count as failures.")]
    public double? ClientBudgetLeft { get; init; }

    internal static MeasuredWindow Create(ResponseWindowSnapshot window, double? objective)
    {
        var (counts, since) = (window.Counts, DateTime.UnixEpoch.AddSeconds(window.Since.ToUnixTimeSeconds()));
        return new(window.Window, since, window.IsWhole, counts.Good, counts.Bad, counts.Shed, counts.Unheard)
        {
            Availability = RoundDown(counts.Availability),
            BudgetLeft = GetBudgetLeft(counts, objective),
            ClientAvailability = RoundDown(counts.ForClients().Availability),
            ClientBudgetLeft = GetBudgetLeft(counts.ForClients(), objective),
        };
    }

    private static double? GetBudgetLeft(ResponseCounts counts, double? objective) =>
        objective is { } promised ? RoundDown(counts.GetRemainingBudget(promised)) : null;

    // Rounds down so that 1 always means that nothing failed. The small tolerance absorbs floating-point error.
    private static double? RoundDown(double? share) =>
        share is { } known ? Math.Floor((known * 1e6) + 1e-7) / 1e6 : null;
}
