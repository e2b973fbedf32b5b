using System.Globalization;
using System.Text.Json;
using Millrace.Billing;
using Millrace.Billing.Sealing;
using Millrace.Core.Tickets;
using Millrace.Core.Usage;
using Millrace.Simulation.Checkers;
using Millrace.Simulation.Ports;

namespace Millrace.Simulation.Usage;

/// <summary>
/// Compares the seal log and the usage ledger with all recorded usage. Each record must be sealed exactly once, in its
/// own hour. Except for late jobs, each record must be in the hour's first seal, because an hour is sealed only when it
/// is complete. Only the records of a region that was declared lost may be missing.
/// </summary>
internal sealed class SealChecker(InvariantChecker checker, SimBucket bucket)
{
    private readonly Dictionary<string, UsageRecord> _recorded = [];
    private readonly HashSet<string> _sealed = [];
    private readonly SortedDictionary<DateTimeOffset, int> _hours = [];
    private int _entries;
    private string? _lostPrefix;
    private DateTimeOffset? _start;

    /// <summary>The number of records so far.</summary>
    public int Records => _recorded.Count;

    /// <summary>The number of seal log entries that were checked.</summary>
    public int Entries => _entries;

    /// <summary>The number of seal log entries for late records.</summary>
    public int LateEntries { get; private set; }

    /// <summary>Adds a record to the expected usage.</summary>
    /// <param name="prefix">The prefix that billing gives to names from the record's region.</param>
    public void Recorded(MarkedUsage usage, string prefix)
    {
        var (mark, record) = (usage.Mark, usage.Record);
        var name = record.Lane == Lane.Bulk
            ? record.Id.ToString("N")
            : string.Create(CultureInfo.InvariantCulture, $"{mark.Recorder}.{mark.Epoch}.{mark.Sequence}");
        _recorded.Add(prefix + name, record);
    }

    /// <summary>Allows all later seals to omit the records of a region.</summary>
    public void DeclareLost(string prefix)
    {
        Check();
        _lostPrefix = prefix;
    }

    /// <summary>Checks the seals that were written since the last call.</summary>
    public void Check()
    {
        while (bucket.Read(BillingKeys.Seal(_entries + 1)) is { } bytes)
        {
            _entries++;
            Check(JsonSerializer.Deserialize(bytes, BillingJson.Default.VersionedSeal)!.Value);
        }
    }

    /// <summary>Checks at the end of the run that all usage is sealed.</summary>
    /// <param name="from">The first hour.</param>
    /// <param name="until">All hours that ended by this time must be sealed.</param>
    public void CheckFinalState(DateTimeOffset from, DateTimeOffset until)
    {
        for (var hour = from; hour.AddHours(1) <= until; hour = hour.AddHours(1))
        {
            if (!_hours.ContainsKey(hour)) checker.ReportViolation("end", $"the hour {hour:HH} is not sealed");
        }
        foreach (var (name, record) in _recorded)
        {
            if (record.At < until && IsMissing(name))
                checker.ReportViolation("seal", $"{name} was never sealed");
        }
    }

    /// <summary>Checks at the end of the run that the ledgers together contain all usage.</summary>
    public void CheckLedgers(IEnumerable<SimUsageRows> ledgers)
    {
        var expected = Totals(_recorded.Values.Select(record =>
            (record.Tenant, record.At, record.Lane, 1L, record.BytesIn, record.BytesOut, record.Pixels)));
        var found = Totals(ledgers.SelectMany(ledger => ledger.Sums).Select(sum =>
            (sum.Tenant, sum.Minute, sum.Lane, sum.Answers, sum.BytesIn, sum.BytesOut, sum.Pixels)));
        if (expected != found)
            checker.ReportViolation("ledger", $"the ledger contains\n{found}but expected\n{expected}");
    }

    // Returns whether the seal is the regular seal of its hour, which must be complete.
    private bool CheckLateFlag(Seal seal)
    {
        var isFirst = _hours.TryAdd(seal.Hour, seal.IsLate ? 1 : 0);

        // Another region's usage from before the start of the log is late, although its hour has no earlier seal.
        var isBacklog = seal.IsLate && seal.Hour < _start;
        if (!seal.IsLate && (_start is null || seal.Hour < _start)) _start = seal.Hour;
        if (isFirst == seal.IsLate && !isBacklog)
            checker.ReportViolation("seal", $"entry {seal.Number} has a wrong late flag: {seal.IsLate}");
        return isFirst && !isBacklog;
    }

    private void Check(Seal seal)
    {
        var isRegular = CheckLateFlag(seal);
        if (seal.IsLate) LateEntries++;
        var names = seal.Sums is { } hash ? SimSums.Read(bucket.Read(BillingKeys.Sums(hash))!) : [];
        foreach (var name in names) Check(seal, name);
        if (isRegular) CheckForMissing(seal.Hour);
    }

    private bool IsMissing(string name) =>
        !_sealed.Contains(name) && (_lostPrefix is null || !name.StartsWith(_lostPrefix, StringComparison.Ordinal));

    private void CheckForMissing(DateTimeOffset hour)
    {
        foreach (var (name, record) in _recorded)
        {
            if (record.Lane != Lane.Bulk && GetHour(record) == hour && IsMissing(name))
                checker.ReportViolation("seal", $"{hour:HH} was sealed without {name}");
        }
    }

    private void Check(Seal seal, string name)
    {
        if (!_recorded.TryGetValue(name, out var record)) checker.ReportViolation("seal", $"{name} was never recorded");
        else if (GetHour(record) != seal.Hour)
            checker.ReportViolation("seal", $"{name} is in the wrong hour, {seal.Hour:HH}");
        if (!_sealed.Add(name)) checker.ReportViolation("seal", $"{name} was sealed twice");
    }

    private static string Totals(
        IEnumerable<(string Tenant, DateTimeOffset At, Lane Lane, long Answers, long In, long Out, long Pixels)> all) =>
        string.Concat(all
            .GroupBy(one => (one.Tenant, Minute: UsagePeriods.Floor(one.At, TimeSpan.FromMinutes(1)), one.Lane))
            .OrderBy(group => group.Key).Select(group => string.Create(
                CultureInfo.InvariantCulture,
                $"{group.Key.Tenant} {group.Key.Minute:HH:mm} {group.Key.Lane}: {group.Sum(one => one.Answers)} "
                + $"{group.Sum(one => one.In)} {group.Sum(one => one.Out)} {group.Sum(one => one.Pixels)}\n")));

    private static DateTimeOffset GetHour(UsageRecord record) => UsagePeriods.Floor(record.At, TimeSpan.FromHours(1));
}
