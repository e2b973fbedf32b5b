namespace Millrace.Billing.Sealing;

/// <summary>The result of a sealing run.</summary>
internal sealed class SealReport(Inventory inventory)
{
    private readonly List<Seal> _sealed = [];
    private readonly SortedDictionary<DateTimeOffset, IReadOnlyList<Blocker>> _open = [];
    private readonly List<(DateTimeOffset Hour, string Fault)> _omissions = [];

    /// <summary>What the run found in the stores.</summary>
    public Inventory Inventory => inventory;

    /// <summary>The seals that this run appended.</summary>
    public IReadOnlyList<Seal> Seals => _sealed;

    /// <summary>
    /// The hours that could not be sealed or whose late segments could not be added, with the reasons.
    /// </summary>
    public IReadOnlyDictionary<DateTimeOffset, IReadOnlyList<Blocker>> OpenHours => _open;

    /// <summary>The segments of lost regions that were omitted because they are unusable.</summary>
    public IReadOnlyList<(DateTimeOffset Hour, string Fault)> Omissions => _omissions;

    public void AddOmission(DateTimeOffset hour, string fault) => _omissions.Add((hour, fault));

    public void AddSeal(Seal seal) => _sealed.Add(seal);

    public void AddBlockedHour(DateTimeOffset hour, IReadOnlyList<Blocker> blockers) => _open[hour] = blockers;
}
