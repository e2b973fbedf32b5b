using Millrace.Core.Tickets;
using Millrace.Metering.Journal;

namespace Millrace.Metering.Shipping;

/// <summary>
/// Holds back the cache hits of a process with many tenants until their minute is over, so that each tenant needs one
/// row for it. Conversions never wait, because budgets count them. Methods throw <see cref="IOException"/> if the
/// journal cannot be read.
/// </summary>
internal static class HitDeferral
{
    /// <summary>The number of tenants with hits in one shipment from which hits wait.</summary>
    public const int TenantsMin = 1_000;

    /// <summary>Returns whether a new range must be shipped without its hits.</summary>
    public static bool Applies(EpochJournal epoch, ShipmentRange range)
    {
        if (epoch.Progress.Deferred is not null) return true;
        if (epoch.IsClosed || range.Last - range.First + 1 < TenantsMin) return false;
        return Survey(epoch, range, DateTimeOffset.MaxValue).IsCrowded;
    }

    /// <summary>Returns the hits that have waited long enough, or null if there are none.</summary>
    public static ShipmentRange? FindDue(EpochJournal epoch)
    {
        if (epoch.Progress is not { Deferred: var (through, reaches) } progress) return null;
        var all = new ShipmentRange(progress.Done + 1, through, reaches) { Part = ShipmentPart.Hits };
        if (epoch.IsClosed) return all;
        var minute = reaches.AddTicks(-(reaches.UtcTicks % TimeSpan.TicksPerMinute));
        if (minute <= progress.Reaches) return null;
        var (last, isCrowded) = Survey(epoch, all, minute);
        return isCrowded ? all with { Last = last, Reaches = minute } : all;
    }

    // Examines the records before a time. Timestamps never decrease, except those of durable jobs.
    private static (long Last, bool IsCrowded) Survey(EpochJournal epoch, ShipmentRange range, DateTimeOffset before)
    {
        HashSet<string> tenants = [];
        var last = range.First;
        epoch.Read(range, (sequence, payload) =>
        {
            var record = JournalFrame.Read(sequence, payload).Record;
            if (record.Lane == Lane.Bulk || record.At >= before) return;
            last = sequence;
            if (tenants.Count < TenantsMin && ShipmentRange.IsHit(record)) tenants.Add(record.Tenant);
        });
        return (last, tenants.Count == TenantsMin);
    }
}
