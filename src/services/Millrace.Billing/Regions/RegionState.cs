using System.Globalization;
using Millrace.Billing.Raw;

namespace Millrace.Billing.Regions;

/// <summary>What billing knows about a region during one run, and whether an hour must wait for the region.</summary>
internal sealed record RegionState
{
    public required string Name { get; init; }

    /// <summary>The region's record, or null if only billing's history knows the region.</summary>
    public required BillingRegion? Record { get; init; }

    /// <summary>The region's history, oldest first.</summary>
    public required IReadOnlyList<RegionEvent> Events { get; init; }

    /// <summary>The region's store, or null if the store cannot be read or is empty and unclaimed.</summary>
    public UsageSource? Source { get; init; }

    /// <summary>
    /// Why the region's usage cannot be verified and how to fix that, or null if there is no problem.
    /// </summary>
    public string? Problem { get; init; }

    /// <summary>Whether an edge or worker has ever written a checkpoint to the region's store.</summary>
    public bool IsStoreUsed { get; init; }

    /// <summary>The time of the latest checkpoint in the region's store, or null if there is none.</summary>
    public DateTimeOffset? Reaches { get; init; }

    /// <summary>The source that the region had when billing last recorded it, or null if it was never read.</summary>
    public UsageSource? KnownSource =>
        Events.LastOrDefault(entry => entry.Source is not null)?.Source is { } name ? new UsageSource(name) : null;

    /// <summary>The event that declared the region lost, or null if the region is not lost or has returned.</summary>
    public RegionEvent? Lost => LossesAndReturns.LastOrDefault() is { Loss: not null } last ? last : null;

    /// <summary>Whether the region is neither removed nor lost.</summary>
    public bool IsActive => Lost is null && Record?.RemovedAt is null;

    private IEnumerable<RegionEvent> LossesAndReturns =>
        Events.Where(entry => entry.Kind is RegionEventKind.Lost or RegionEventKind.Returned);

    /// <summary>Returns whether a loss declaration covers an hour.</summary>
    public bool IsLostIn(DateTimeOffset hour) =>
        Lost is not null || Events.Any(entry => entry.Kind == RegionEventKind.Returned && hour < entry.At);

    /// <summary>Returns the loss declarations that apply to any part of a time range.</summary>
    public IEnumerable<RegionLoss> GetLosses(DateTimeOffset from, DateTimeOffset until) => Events
        .Where((_, index) => !Events.Skip(index).Any(
            later => later.Kind == RegionEventKind.Returned && later.At <= from))
        .Select(entry => entry.Loss).OfType<RegionLoss>().Where(loss => loss.From < until);

    /// <summary>Returns why an hour must wait for the region and what to do, or null if it need not wait.</summary>
    public string? GetWaitReason(DateTimeOffset hour)
    {
        if (IsLostIn(hour) || hour >= Record?.RemovedAt) return null;

        // A problem also blocks the hours before the record was created, because the store may contain earlier usage.
        var reason = Problem ?? (hour.AddHours(1) > Record?.CreatedAt ? GetSilence(hour) : null);
        return reason is null
            ? null
            : $"{reason} If the region is permanently lost, run 'millrace bill declare-lost --region {Name}'.";
    }

    /// <summary>Describes the region in one line.</summary>
    public string Describe()
    {
        var delivery = Problem ?? (Reaches is { } time ? $"delivered up to {Format(time)}" : "no usage delivered yet");
        var state = Record?.RemovedAt is { } removed ? $" (removed at {Format(removed)})" : "";
        return $"region {Name}{state}{(Lost is null ? "" : " (declared lost)")}: {delivery}";
    }

    /// <summary>Describes each loss and return in one line.</summary>
    public IEnumerable<string> DescribeLosses() => LossesAndReturns.Select(
        entry => entry.Loss is { } loss
            ? $"lost: region {Name}, from {Format(loss.From)}; {loss.Reason} ({loss.Operator}, {Format(entry.At)})"
            : $"returned: region {Name}, at {Format(entry.At)}");

    private static string Format(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    // Epochs that have all ended do not show that a region is idle: its new processes may be unable to reach the store.
    private string? GetSilence(DateTimeOffset hour)
    {
        if (Reaches is not { } time)
        {
            return "no edge or worker has written to its usage store. Start the region, and check that its Storage "
                + "section names the store in its record.";
        }
        return time >= hour.AddHours(1) || Record?.RemovedAt is not null
            ? null
            : $"it has delivered nothing since {Format(time)}. Start its edges and workers or, if it was shut down "
                + $"on purpose, run 'millrace regions remove {Name}'.";
    }
}
