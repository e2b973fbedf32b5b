using System.Globalization;
using Millrace.Core.Tickets;
using Millrace.Edge.Admission.State;

namespace Millrace.Bench.Fairness;

/// <summary>Measures the cost of admission decisions with 100,000 active tenants.</summary>
internal static class AdmissionCost
{
    private const int Tenants = 100_000;
    private const int SlotCount = 20_000;
    private const double Megabyte = 1e6;
    private static readonly AdmissionLimits Limits = new(SlotCount, long.MaxValue, 8);
    private static readonly TenantQuota Share = new(10, 100, 100, 100);

    public static void Print()
    {
        string[] names = [.. Enumerable.Range(0, Tenants).Select(
            number => "t-" + number.ToString("D20", CultureInfo.InvariantCulture))];
        var before = GC.GetTotalMemory(forceFullCollection: true);
        var slots = new TenantSlots(Limits);
        foreach (var name in names) slots.TakeToken(name, Share, TimeSpan.Zero);
        var held = (GC.GetTotalMemory(forceFullCollection: true) - before) / Megabyte;
        var figures = new Table("100,000 active tenants", "result");
        figures.Add("memory MB", held);
        figures.Add("rate limit check, ns", Nanoseconds(Tenants, index =>
            slots.TakeToken(names[index], Share, TimeSpan.FromMilliseconds(1))));
        figures.Add("acquire and release a slot, ns", Nanoseconds(Tenants, index =>
        {
            var place = slots.Arrive(CreateRequest(names[index]), TimeSpan.FromMilliseconds(2)).Place!;
            slots.Finish(place, TimeSpan.FromMilliseconds(2), TimeSpan.Zero);
        }));
        Fill(slots, names);
        figures.Add("reject a tenant over its quota at a full edge, ns", Nanoseconds(Tenants, _ =>
            slots.Arrive(CreateRequest(names[0]), TimeSpan.FromMilliseconds(3))));
        figures.Add("preempt a slot (10,000 tenants with two slots each), ns", Nanoseconds(
            SlotCount / 4,
            index => slots.Arrive(CreateRequest(names[SlotCount + index]), TimeSpan.FromMilliseconds(4))));
        figures.Print();
        GC.KeepAlive(slots);
    }

    // Fills every slot, with two slots per tenant.
    private static void Fill(TenantSlots slots, string[] names)
    {
        for (var i = 0; i < SlotCount; i++) slots.Arrive(CreateRequest(names[i / 2]), TimeSpan.FromMilliseconds(3));
    }

    private static AdmissionRequest CreateRequest(string tenant) =>
        new(tenant, 1, Lane.Interactive, null, 1, TimeSpan.FromDays(1));

    private static double Nanoseconds(int times, Action<int> step)
    {
        var began = TimeProvider.System.GetTimestamp();
        for (var i = 0; i < times; i++) step(i);
        return TimeProvider.System.GetElapsedTime(began).TotalNanoseconds / times;
    }
}
