using System.Collections.Immutable;

namespace Millrace.Core.Poison;

/// <summary>
/// The state that results from applying poison ledger events in order. The state is immutable, so threads can query it
/// while another thread applies events. It is also deterministic: processes that apply the same events make the same
/// decisions.
/// </summary>
public sealed class PoisonState
{
    private readonly PoisonRules _rules;

    /// <summary>Creates an empty state.</summary>
    public PoisonState(PoisonRules rules)
    {
        _rules = rules;
        Fingerprints = new(rules.FingerprintsMax);
        Tenants = new(rules.TenantsMax);
        Acquittals = new(rules.EventsMax);
        Events = new(rules.EventsMax);
    }

    private PoisonState(PoisonState before)
    {
        _rules = before._rules;
        Fingerprints = before.Fingerprints;
        Tenants = before.Tenants;
        Acquittals = before.Acquittals;
        Events = before.Events;
    }

    /// <summary>
    /// The latest crashes per fingerprint, sorted by time and ID so that arrival order is irrelevant.
    /// </summary>
    private RecentMap<Fingerprint, ImmutableArray<Strike>> Fingerprints { get; init; }

    // Crashes by tenant and by source and output format. Work is null for crashes reported without formats.
    private RecentMap<(string Tenant, WorkKind? Work), CrashHistory> Tenants { get; init; }

    // The crashes that a later success has cleared. They are stored separately, because the event that clears a crash
    // can arrive before the report of the crash.
    private RecentMap<(Guid StrikeId, Fingerprint Request), bool> Acquittals { get; init; }

    private RecentMap<Guid, bool> Events { get; init; }

    /// <summary>Returns whether the event ID is among the retained IDs of applied events.</summary>
    public bool HasApplied(Guid eventId) => Events.ContainsKey(eventId);

    /// <summary>Returns the state after the event, or this instance if the event is a duplicate.</summary>
    public PoisonState Apply(PoisonEvent happened)
    {
        if (HasApplied(happened.EventId)) return this;
        return happened switch
        {
            PoisonEvent.Struck struck => ApplyStrike(struck.Strike with { At = ToMilliseconds(struck.Strike.At) }),
            PoisonEvent.Acquitted acquitted => new PoisonState(this)
            {
                Acquittals = Acquittals.Set((acquitted.StrikeId, acquitted.Request), true),
                Events = Events.Set(acquitted.EventId, true),
            },
            _ => new PoisonState(this)
            {
                Fingerprints = Fingerprints.Without(happened.Subject),
                Events = Events.Set(happened.EventId, true),
            },
        };
    }

    /// <summary>
    /// Returns whether a request may be processed normally, only in isolation, or not at all. The crashes of the image,
    /// the request and the tenant are all checked, and the strictest result applies.
    /// </summary>
    /// <param name="image">The fingerprint from <see cref="Fingerprint.ForImage"/>.</param>
    /// <param name="request">The fingerprint from <see cref="Fingerprint.ForRequest"/>.</param>
    /// <param name="tenant">
    /// The tenant. If it has exceeded its crash limit, its images are isolated but not rejected.
    /// </param>
    /// <param name="work">The source and output formats, or null if they are not known yet.</param>
    /// <param name="now">The current time. Expired crashes are ignored; crashes dated in the future count.</param>
    public PoisonVerdict GetVerdict(
        Fingerprint image, Fingerprint request, string tenant, WorkKind? work, DateTimeOffset now)
    {
        var strikes = Math.Max(CountStrikes(image, now), CountStrikes(request, now));
        if (strikes >= _rules.StrikesToQuarantine) return PoisonVerdict.Quarantined;
        return strikes > 0 || IsOverBudget(tenant, work, now) ? PoisonVerdict.Suspect : PoisonVerdict.Clear;
    }

    /// <summary>
    /// Returns how the image that an event refers to may be processed. If the event reports a crash, the tenant's crash
    /// limit is also checked.
    /// </summary>
    public PoisonVerdict GetVerdictForEvent(PoisonEvent happened, DateTimeOffset now)
    {
        var strike = (happened as PoisonEvent.Struck)?.Strike;
        return GetVerdict(happened.Subject, happened.Subject, strike?.Tenant ?? "", strike?.Work, now);
    }

    /// <summary>
    /// Returns whether a tenant has exceeded its crash limit, either for the given formats or through crashes reported
    /// without formats. The count resets after <see cref="PoisonRules.TenantWindow"/> without a crash.
    /// </summary>
    /// <param name="work">The source and output formats, or null if they are not known yet.</param>
    public bool IsOverBudget(string tenant, WorkKind? work, DateTimeOffset now) =>
        IsBudgetExceeded((tenant, null), now) || (work is not null && IsBudgetExceeded((tenant, work), now));

    /// <summary>
    /// Returns the number of crashes that currently count against a fingerprint, at most
    /// <see cref="PoisonRules.StrikesCountedMax"/>.
    /// </summary>
    public int CountStrikes(Fingerprint fingerprint, DateTimeOffset now) =>
        Fingerprints.ContainsKey(fingerprint) ? GetActiveStrikes(fingerprint, now).Count() : 0;

    /// <summary>Returns the crashes that currently count against a fingerprint, oldest first.</summary>
    public IReadOnlyList<Strike> GetStrikes(Fingerprint fingerprint, DateTimeOffset now) =>
        [.. GetActiveStrikes(fingerprint, now)];

    /// <summary>
    /// Returns the crashes that would no longer count if this request succeeded in an isolated process. The list is
    /// empty once <see cref="PoisonRules.AcquittalsMax"/> crashes have been cleared in this way.
    /// </summary>
    /// <param name="image">The fingerprint that the crashes count against.</param>
    /// <param name="request">The fingerprint from <see cref="Fingerprint.ForRequest"/>.</param>
    public IReadOnlyList<Strike> GetLiftableStrikes(Fingerprint image, Fingerprint request, DateTimeOffset now) =>
        GetUnexpiredStrikes(image, now).Count(IsAcquitted) >= _rules.AcquittalsMax
            ? []
            : [.. GetUnexpiredStrikes(image, now).Where(
                strike => IsWorkerLossFor(strike, request) && !IsAcquitted(strike))];

    /// <summary>Returns all fingerprints that currently have crashes counted against them, most recent first.</summary>
    public IReadOnlyList<PoisonEntry> List(DateTimeOffset now) =>
        [.. Fingerprints.Keys.Select(fingerprint => GetActiveStrikes(fingerprint, now).ToList())
            .Where(strikes => strikes.Count > 0)
            .Select(CreateEntry)
            .OrderByDescending(entry => entry.LastAt)
            .ThenBy(entry => entry.Fingerprint.Text, StringComparer.Ordinal)];

    // Omits up to AcquittalsMax crashes that a later success has cleared. The earliest are omitted first, so the result
    // does not depend on the order in which events arrived.
    private IEnumerable<Strike> GetActiveStrikes(Fingerprint fingerprint, DateTimeOffset now)
    {
        var left = _rules.AcquittalsMax;
        foreach (var strike in GetUnexpiredStrikes(fingerprint, now))
        {
            if (left > 0 && IsAcquitted(strike)) left--;
            else yield return strike;
        }
    }

    private IEnumerable<Strike> GetUnexpiredStrikes(Fingerprint fingerprint, DateTimeOffset now) =>
        Fingerprints.TryGet(fingerprint, out var strikes)
            ? strikes.Where(strike => strike.At > now - _rules.StrikeLifetime)
            : [];

    private bool IsAcquitted(Strike strike) =>
        strike.Request is { } request && IsWorkerLossFor(strike, request)
            && Acquittals.ContainsKey((strike.Id, request));

    // Only a worker failure can be cleared by a later success. A crash of the kernel process itself cannot, even if its
    // record names a request.
    private static bool IsWorkerLossFor(Strike strike, Fingerprint request) =>
        strike.Cause == CrashCause.Worker && strike.Request == request;

    private PoisonState ApplyStrike(Strike strike)
    {
        var held = Fingerprints.TryGet(strike.Fingerprint, out var strikes) ? strikes : [];
        return new PoisonState(this)
        {
            Fingerprints = Fingerprints.Set(strike.Fingerprint, TakeLatest(held.Add(strike))),
            Tenants = strike.Work == WorkKind.None ? Tenants : ChargeBudget((strike.Tenant, strike.Work), strike.At),
            Events = Events.Set(strike.Id, true),
        };
    }

    private RecentMap<(string Tenant, WorkKind? Work), CrashHistory> ChargeBudget(
        (string, WorkKind?) budget, DateTimeOffset at)
    {
        Tenants.TryGet(budget, out var deaths);
        return Tenants.Set(budget, CrashHistory.Append(deaths, at, _rules));
    }

    private bool IsBudgetExceeded((string, WorkKind?) budget, DateTimeOffset now) =>
        Tenants.TryGet(budget, out var deaths) && deaths.IsPast && now - deaths.Last < _rules.TenantWindow;

    private static ImmutableArray<Strike> TakeLatest(ImmutableArray<Strike> strikes) =>
        [.. strikes.OrderBy(strike => strike.At).ThenBy(strike => strike.Id).TakeLast(PoisonRules.StrikesCountedMax)];

    private PoisonEntry CreateEntry(List<Strike> counting)
    {
        var latest = counting[^1];
        return new(
            latest.Fingerprint, counting.Count, counting.Count >= _rules.StrikesToQuarantine, latest.Tenant,
            latest.Cause, latest.Witness, latest.At, latest.At + _rules.StrikeLifetime);
    }

    // Timestamps are serialized in milliseconds. Truncating them here ensures that the reporting process makes the same
    // decisions as the processes that read the event.
    private static DateTimeOffset ToMilliseconds(DateTimeOffset time) =>
        DateTimeOffset.FromUnixTimeMilliseconds(time.ToUnixTimeMilliseconds());

    /// <summary>
    /// The most recent crash times for one tenant and combination of formats, in ascending order. Only as many are
    /// retained as are needed to check the tenant's crash limit.
    /// </summary>
    private sealed record CrashHistory(ImmutableArray<DateTimeOffset> Times, bool IsPast)
    {
        public DateTimeOffset Last => Times[^1];

        public static CrashHistory Append(CrashHistory? before, DateTimeOffset at, PoisonRules rules)
        {
            var isFirst = before is null || at - before.Last >= rules.TenantWindow;
            ImmutableArray<DateTimeOffset> times =
                isFirst ? [at] : [.. before!.Times.Add(at).Order().TakeLast(rules.TenantDeaths + 1)];
            var isFull = times.Length > rules.TenantDeaths && times[^1] - times[0] < rules.TenantWindow;
            return new(times, isFull || (!isFirst && before!.IsPast));
        }
    }
}
