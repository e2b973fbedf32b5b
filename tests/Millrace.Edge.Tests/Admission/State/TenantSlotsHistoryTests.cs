using System.Globalization;
using CsCheck;
using Millrace.Core.Tickets;
using Millrace.Edge.Admission.State;

namespace Millrace.Edge.Tests.Admission.State;

/// <summary>Compares random event sequences with a simple model that counts the slots of each tenant.</summary>
public sealed class TenantSlotsHistoryTests
{
    private const int IdleMax = 3;
    private static readonly AdmissionLimits Limits = new(RequestsMax: 12, BytesMax: 2_000, Lanes: 2);
    private static readonly TenantQuota Share = new(5, 3, 8, 8);
    private static readonly TimeSpan LongDeadline = TimeSpan.FromSeconds(30);

    private enum EventKind
    {
        Arrive,
        ArriveAgain,
        Grow,
        Settle,
        Finish,
        Ask,
    }

    private sealed record Event(EventKind Kind, int AfterMs, int Tenant, int Bytes, int Pick, int ConvertedMs);

    private static readonly Gen<Event[]> Histories = Gen.Select(
        Gen.Enum<EventKind>(), Gen.Int[0, 2_000],
        Gen.Frequency((3, Gen.Const(0)), (2, Gen.Int[1, 4]), (1, Gen.Int[5, 40])),
        Gen.Int[1, 500], Gen.Int[0, 11], Gen.Int[0, 3_000],
        (kind, after, tenant, bytes, pick, converted) => new Event(kind, after, tenant, bytes, pick, converted))
        .Array[0, 300];

    [Fact]
    public void AnyHistory_PreservesInvariants() => Histories.Sample(history =>
    {
        var now = TimeSpan.Zero;
        var model = new Model();
        foreach (var e in history)
        {
            now += TimeSpan.FromMilliseconds(e.AfterMs);
            model.Apply(e, now);
            model.CheckBalance();
        }
        model.FinishAll(now);
        Assert.Equal(0, model.Slots.State.InFlight);
        Assert.Equal(0, model.Slots.State.BytesHeld);
        Assert.True(model.Slots.Tenants <= IdleMax);
    });

    private sealed class Model
    {
        private readonly List<AdmissionSlot> _held = [];
        private readonly HashSet<AdmissionSlot> _settled = [];
        private TimeSpan _patience = LongDeadline;
        private double _requestsMax = Limits.RequestsMax;

        public TenantSlots Slots { get; } = new(Limits, IdleMax);

        public void Apply(Event e, TimeSpan now)
        {
            switch (e.Kind)
            {
                case EventKind.Arrive or EventKind.ArriveAgain:
                    Arrive(e, now);
                    break;
                case EventKind.Ask:
                    Slots.TakeToken(Name(e.Tenant), Share, now);
                    break;
                case EventKind.Grow when _held.Count > 0:
                    var grown = Pick(e);
                    _patience = LongDeadline;
                    Check(Tenant(grown), 0, e.Bytes, () => Slots.Grow(grown, e.Bytes, now));
                    break;
                case EventKind.Settle when _held.Count > 0:
                    Assert.True(Slots.Pin(Pick(e)));
                    _settled.Add(Pick(e));
                    break;
                case EventKind.Finish when _held.Count > 0:
                    var ended = Pick(e);
                    Assert.True(Slots.Finish(ended, now, TimeSpan.FromMilliseconds(e.ConvertedMs)));
                    _held.Remove(ended);
                    break;
            }
        }

        public void CheckBalance()
        {
            Assert.Equal(_held.Count, Slots.State.InFlight);
            Assert.Equal(_held.Sum(place => place.Bytes), Slots.State.BytesHeld);
            Assert.InRange(Slots.State.InFlight, 0, Limits.RequestsMax);
            Assert.InRange(Slots.State.BytesHeld, 0, Limits.BytesMax);
            Assert.True(Slots.Tenants <= IdleMax + Limits.RequestsMax);
        }

        public void FinishAll(TimeSpan now)
        {
            foreach (var place in _held) Assert.True(Slots.Finish(place, now, TimeSpan.Zero));
        }

        private void Arrive(Event e, TimeSpan now)
        {
            var requested = new AdmissionRequest(
                Name(e.Tenant), Weight(e.Tenant), Lane.Interactive, null, e.Bytes, GetDeadline(e));
            _patience = requested.Deadline;
            var step = Check(Name(e.Tenant), 1, e.Bytes, () => Slots.Arrive(requested, now));
            if (step.Place is { } place) _held.Add(place);
        }

        // Runs one step and checks the fairness guarantees against the state before the step.
        private SlotStep Check(string tenant, int requests, long bytes, Func<SlotStep> act)
        {
            var (state, loads) = (Slots.State, Loads(tenant, requests));
            _requestsMax = RequestsMax(state, _patience);
            var isWithin = IsWithin(loads, tenant, requests, bytes);
            var canBeShed = Sheddable(loads).Any(name => name != tenant);

            var step = act();

            // No request is rejected or shed while there is free capacity.
            if (HasCapacity(state, requests) && HasBytes(state, bytes))
                Assert.Equal((AdmissionVerdict.Admitted, 0), (step.Verdict, step.Shed?.Count ?? 0));
            // A tenant within its quota is admitted if a slot can be taken from a tenant above its quota.
            if (isWithin && canBeShed && HasBytes(state, bytes) && MeetsDeadline(state))
                Assert.Equal(AdmissionVerdict.Admitted, step.Verdict);
            step.Shed?.ToList().ForEach(shed => CheckShedSlot(shed, tenant, isWithin, loads));
            return step;
        }

        // Slow conversions reduce the effective capacity for requests with a short deadline.
        private static double RequestsMax(AdmissionState state, TimeSpan patience) =>
            state.MeanConversion == TimeSpan.Zero
                ? Limits.RequestsMax
                : Math.Clamp(patience / state.MeanConversion * Limits.Lanes, 1, Limits.RequestsMax);

        private bool HasCapacity(AdmissionState state, int requests) =>
            requests == 0 || (state.InFlight < Limits.RequestsMax && MeetsDeadline(state));

        private bool MeetsDeadline(AdmissionState state) => state.ExpectedWait(Limits) <= _patience;

        private static bool HasBytes(AdmissionState state, long bytes) => state.BytesHeld + bytes <= Limits.BytesMax;

        private void CheckShedSlot(
            AdmissionSlot shed, string tenant, bool isWithin, Dictionary<string, (int Requests, long Bytes)> loads)
        {
            var owner = Tenant(shed);
            Assert.True(isWithin && owner != tenant && shed.IsShed && !_settled.Contains(shed));
            Assert.True(IsAbove(loads, owner) && loads[owner].Requests > 1);
            // The newest request is shed first.
            Assert.Same(_held.Last(place => Tenant(place) == owner && !_settled.Contains(place)), shed);
            var (requests, bytes) = loads[owner];
            loads[owner] = (requests - 1, bytes - shed.Bytes);
            _held.Remove(shed);
            Assert.False(Slots.Finish(shed, TimeSpan.MaxValue, TimeSpan.Zero));
            Assert.False(Slots.Pin(shed));
        }

        private IEnumerable<string> Sheddable(Dictionary<string, (int Requests, long Bytes)> loads) => loads.Keys.Where(
            name => IsAbove(loads, name) && loads[name].Requests > 1
                && _held.Any(place => Tenant(place) == name && !_settled.Contains(place)));

        // Includes the requesting tenant, which counts as active.
        private Dictionary<string, (int Requests, long Bytes)> Loads(string asking, int requests)
        {
            var loads = _held.GroupBy(Tenant).ToDictionary(
                group => group.Key, group => (group.Count(), group.Sum(place => place.Bytes)));
            if (requests > 0) loads.TryAdd(asking, (0, 0));
            return loads;
        }

        private bool IsWithin(
            Dictionary<string, (int Requests, long Bytes)> loads, string tenant, int requests, long bytes)
        {
            var load = loads[tenant];
            return load.Requests + requests <= 1
                || GetDominantFraction(load.Requests + requests, load.Bytes + bytes) <= GetFairFraction(loads, tenant)
                    + 1e-6;
        }

        private bool IsAbove(Dictionary<string, (int Requests, long Bytes)> loads, string tenant) =>
            GetDominantFraction(loads[tenant].Requests, loads[tenant].Bytes) > GetFairFraction(loads, tenant) + 1e-12;

        private static double GetFairFraction(Dictionary<string, (int Requests, long Bytes)> loads, string tenant) =>
            (double)Weight(tenant) / loads.Keys.Sum(Weight);

        private double GetDominantFraction(int requests, long bytes) =>
            Math.Max(requests / _requestsMax, (double)bytes / Limits.BytesMax);

        private AdmissionSlot Pick(Event e) => _held[e.Pick % _held.Count];

        private static string Tenant(AdmissionSlot place) => place.Load.Tenant;
    }

    private static TimeSpan GetDeadline(Event e) => e.Pick % 2 == 0 ? LongDeadline : TimeSpan.FromSeconds(e.Pick);

    private static string Name(int tenant) => $"t{tenant}";

    private static long Weight(int tenant) => 1 + (tenant % 3);

    private static long Weight(string name) => Weight(int.Parse(name[1..], CultureInfo.InvariantCulture));
}
