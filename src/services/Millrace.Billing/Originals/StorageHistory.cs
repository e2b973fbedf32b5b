using System.Numerics;
using Millrace.Originals;

namespace Millrace.Billing.Originals;

/// <summary>A tenant's stored bytes over time, summed over all stores.</summary>
/// <param name="stores">The history in each store, and the last day on which a region used that store.</param>
internal sealed class StorageHistory(IReadOnlyList<(StoredBytes Stored, DateOnly LastDay)> stores)
{
    /// <summary>The bytes that are stored now in regions that have not been removed.</summary>
    public long Bytes => stores.Where(each => each.LastDay == DateOnly.MaxValue).Sum(each => each.Stored.Bytes);

    /// <summary>Returns the sum of the stores' peaks on a day. A future day has the current size.</summary>
    public long GetPeak(DateOnly day) =>
        stores.Where(each => day <= each.LastDay).Sum(each => each.Stored.GetPeak(day));

    /// <summary>
    /// Returns the billable stored bytes of a part of a month: the daily peaks, weighted by time and averaged over the
    /// whole month, rounded down. The included units of that part are prorated in the same way.
    /// </summary>
    public long GetMonthlyAverage(Period month, DateTimeOffset from, DateTimeOffset until)
    {
        var byteTicks = BigInteger.Zero;
        for (var day = month.From; day < month.Until; day = day.AddDays(1))
        {
            var ticks = Math.Min(day.AddDays(1).UtcTicks, until.UtcTicks) - Math.Max(day.UtcTicks, from.UtcTicks);
            if (ticks > 0) byteTicks += new BigInteger(GetPeak(DateOnly.FromDateTime(day.UtcDateTime))) * ticks;
        }
        return (long)(byteTicks / (month.Until - month.From).Ticks);
    }
}
