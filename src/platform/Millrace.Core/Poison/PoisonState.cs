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

    // Crashes by tenant and by source and output format.
    private RecentMap<(string Tenant, WorkKind Work), CrashHistory> Tenants { get; init; }

    // The crashes that a later success has cleared. They are stored separately, because the event that clears a crash
    // can arrive before the report of the crash. Request is null for a withdrawal.
    private RecentMap<(Guid StrikeId, Fingerprint? Request), bool> Acquittals { get; init; }

    private RecentMap<Guid, bool> Events { get; init; }

    /// <summary>Returns whether the event ID is among the retained IDs of applied events.</summary>
    public bool HasApplied(Guid eventId) => Events.ContainsKey(eventId);

    /// <summary>Returns the state after the event, or this instance if the event is a duplicate.</summary>
    public PoisonState Apply(PoisonEvent poisonEvent)
    {
        if (HasApplied(poisonEvent.EventId)) return this;
        return poisonEvent switch
        {
            PoisonEvent.Struck struck => ApplyStrike(struck.Strike with { At = ToMilliseconds(struck.Strike.At) }),
            PoisonEvent.Acquitted acquitted => new PoisonState(this)
            {
                Acquittals = Acquittals.Set(
                    (acquitted.StrikeId, acquitted.IsWithdrawal ? null : acquitted.Request), true),
                Events = Events.Set(acquitted.EventId, true),
            },
            _ => new PoisonState(this)
            {
                Fingerprints = Fingerprints.Without(poisonEvent.Subject),
                Events = Events.Set(poisonEvent.EventId, true),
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
        var verdict = (PoisonVerdict)Math.Max((int)GetOwnVerdict(image), (int)GetOwnVerdict(request));
        return verdict == PoisonVerdict.Clear && IsOverBudget(tenant, work, now) ? PoisonVerdict.Suspect : verdict;

        PoisonVerdict GetOwnVerdict(Fingerprint fingerprint) => Fingerprints.ContainsKey(fingerprint)
            ? GetHistory(fingerprint, now).GetVerdict(request)
            : PoisonVerdict.Clear;
    }

    /// <summary>
    /// Returns how the image that an event refers to may be processed. If the event reports a crash, the tenant's crash
    /// limit is also checked.
    /// </summary>
    public PoisonVerdict GetVerdictForEvent(PoisonEvent poisonEvent, DateTimeOffset now)
    {
        var strike = (poisonEvent as PoisonEvent.Struck)?.Strike;
        return GetVerdict(poisonEvent.Subject, poisonEvent.Subject, strike?.Tenant ?? "", strike?.Work, now);
    }

    /// <summary>
    /// Returns whether a tenant has exceeded its crash limit for the given formats. The count resets after
    /// <see cref="PoisonRules.TenantWindow"/> without a crash.
    /// </summary>
    /// <param name="work">The source and output formats, or null if they are not known yet.</param>
    public bool IsOverBudget(string tenant, WorkKind? work, DateTimeOffset now) =>
        work is { } known && IsBudgetExceeded((tenant, known), now);

    /// <summary>Returns the current strikes of a fingerprint.</summary>
    public StrikeHistory GetHistory(Fingerprint fingerprint, DateTimeOffset now) =>
        new(Fingerprints.TryGet(fingerprint, out var strikes) ? strikes : [], this, _rules, now);

    /// <summary>Returns all fingerprints that currently have crashes counted against them, most recent first.</summary>
    public IReadOnlyList<PoisonEntry> List(DateTimeOffset now) =>
        [.. Fingerprints.Keys.Select(fingerprint => GetHistory(fingerprint, now))
            .Where(history => history.Active.Count > 0)
            .Select(history => CreateEntry(history, now))
            .OrderByDescending(entry => entry.LastAt)
            .ThenBy(entry => entry.Fingerprint.Text, StringComparer.Ordinal)];

    internal bool IsAcquitted(Strike strike) =>
        strike is { IsCrash: false, Request: { } request } && Acquittals.ContainsKey((strike.Id, request));

    internal bool IsWithdrawn(Guid strike) => Acquittals.ContainsKey((strike, null));

    private PoisonState ApplyStrike(Strike strike)
    {
        var held = Fingerprints.TryGet(strike.Fingerprint, out var strikes) ? strikes : [];
        return new PoisonState(this)
        {
            Fingerprints = Fingerprints.Set(strike.Fingerprint, [.. StrikeHistory.TakeLatest(held.Add(strike))]),
            Tenants = strike.Work == WorkKind.None ? Tenants : ChargeBudget((strike.Tenant, strike.Work), strike.At),
            Events = Events.Set(strike.Id, true),
        };
    }

    private RecentMap<(string Tenant, WorkKind Work), CrashHistory> ChargeBudget(
        (string, WorkKind) budget, DateTimeOffset at)
    {
        Tenants.TryGet(budget, out var deaths);
        return Tenants.Set(budget, CrashHistory.Append(deaths, at, _rules));
    }

    private bool IsBudgetExceeded((string, WorkKind) budget, DateTimeOffset now) =>
        Tenants.TryGet(budget, out var deaths) && deaths.IsPast && now - deaths.Last < _rules.TenantWindow;

    private PoisonEntry CreateEntry(StrikeHistory history, DateTimeOffset now)
    {
        var (latest, verdict) = (history.Active[^1], history.Verdict);
        return new(
            latest.Fingerprint, history.Active.Count, verdict == PoisonVerdict.Quarantined, latest.Tenant,
            latest.Cause, latest.Witness, latest.At, latest.At + _rules.StrikeLifetime,
            verdict == PoisonVerdict.Held ? now + history.RemainingHold : null);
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
