namespace Millrace.Core.Poison;

/// <summary>The unexpired strikes of one fingerprint at one moment, and the verdict that follows from them.</summary>
public sealed class StrikeHistory
{
    private readonly PoisonState _state;
    private readonly PoisonRules _rules;
    private readonly DateTimeOffset _now;

    // Includes acquitted strikes, which use up the fingerprint's acquittals, but not withdrawn ones.
    private readonly List<Strike> _strikes;
    private readonly List<Strike> _active;

    internal StrikeHistory(IReadOnlyList<Strike> strikes, PoisonState state, PoisonRules rules, DateTimeOffset now)
    {
        (_state, _rules, _now) = (state, rules, now);
        _strikes = strikes.Count == 0 ? [] : [.. strikes.Where(strike => strike.At > now - rules.StrikeLifetime
            && (strike.IsCrash || !state.IsWithdrawn(strike.Id)))];
        _active = _strikes.Count == 0 ? [] : [.. _strikes.Except(AcquittedRounds.SelectMany(round => round))];
    }

    /// <summary>The strikes that count, oldest first.</summary>
    public IReadOnlyList<Strike> Active => _active;

    /// <summary>The round of a conversion that starts now.</summary>
    public int NextRound => 1 + _strikes.Select(GetRound).DefaultIfEmpty().Max();

    public PoisonVerdict Verdict => this switch
    {
        { _active.Count: 0 } => PoisonVerdict.Clear,
        { IsQuarantined: true } => PoisonVerdict.Quarantined,
        _ when RemainingHold > TimeSpan.Zero => PoisonVerdict.Held,
        { IsUnconfirmed: true } => PoisonVerdict.Unconfirmed,
        _ => PoisonVerdict.Suspect,
    };

    /// <summary>The time until the current hold ends, or zero if there is none.</summary>
    public TimeSpan RemainingHold
    {
        get
        {
            var repeats = _active.DistinctBy(GetRound).Count() - 1;
            var latest = _active.FindLast(strike => strike is { IsCrash: false, Attempt.IsIsolated: true });
            if (repeats < 1 || latest is null) return TimeSpan.Zero;
            var left = latest.At + PoisonRules.GetHoldDuration(repeats) - _now;
            return left > TimeSpan.Zero ? left : TimeSpan.Zero;
        }
    }

    private bool IsQuarantined => _active.Count >= _rules.StrikesToQuarantine
        && _active.Exists(strike => strike is { IsCrash: true, Attempt.IsIsolated: true });

    // The isolated retry ends this state, with either a strike in a new round or an acquittal.
    private bool IsUnconfirmed
    {
        get
        {
            var latest = new StrikeAttempt(NextRound - 1, IsIsolated: false);
            var waiting = _strikes.FindAll(strike => strike.Attempt == latest && strike.NeedsConfirmation
                && strike.At > _now - PoisonRules.ConfirmationTime);
            return waiting.Count >= _rules.StrikesToQuarantine && !waiting.Exists(_state.IsAcquitted);
        }
    }

    // The earliest rounds are acquitted first, so the result does not depend on the order in which events arrived.
    private IEnumerable<IGrouping<int, Strike>> AcquittedRounds =>
        _strikes.Where(_state.IsAcquitted).GroupBy(GetRound).Take(_rules.AcquittalsMax);

    /// <summary>
    /// Returns the verdict for one request. Interruptions of other transforms do not isolate it: its success could not
    /// lift them, and the requests for a popular image would crowd the retry out of the few quarantine kernels.
    /// </summary>
    public PoisonVerdict GetVerdict(Fingerprint request) =>
        Verdict == PoisonVerdict.Suspect && _active.TrueForAll(strike => strike.IsInterruptionOfAnother(request))
            ? PoisonVerdict.Clear
            : Verdict;

    /// <summary>Returns a history that also counts strikes that the ledger may not have stored yet.</summary>
    public StrikeHistory With(IReadOnlyList<Strike> unstored) => unstored.Count == 0
        ? this
        : new([.. Sort(_strikes.UnionBy(unstored, strike => strike.Id))], _state, _rules, _now);

    /// <summary>Returns whether a strike was withdrawn, so that its ID cannot be used for a new strike.</summary>
    public bool IsWithdrawn(Guid strike) => _state.IsWithdrawn(strike);

    /// <summary>Returns the strikes that are lifted if the request starts now and succeeds in isolation.</summary>
    public IReadOnlyList<Strike> GetLiftable(Fingerprint request)
    {
        var acquitted = AcquittedRounds.Select(round => round.Key).ToList();
        return _active.FindAll(strike => !strike.IsCrash && strike.Request == request
            && (strike.Cause == CrashCause.Killed || acquitted.Count < _rules.AcquittalsMax
                || acquitted.Contains(GetRound(strike))));
    }

    /// <summary>
    /// Sorts strikes and discards the oldest. Each round has its own limit, so that one large event cannot displace the
    /// earlier rounds and shorten the next hold.
    /// </summary>
    internal static IEnumerable<Strike> TakeLatest(IEnumerable<Strike> strikes) => Sort(
        Sort(strikes).Reverse().GroupBy(GetRound).Take(PoisonRules.StrikesCountedMax)
            .SelectMany(round => round.Take(PoisonRules.StrikesCountedMax)));

    private static IOrderedEnumerable<Strike> Sort(IEnumerable<Strike> strikes) =>
        strikes.OrderBy(strike => strike.At).ThenBy(strike => strike.Id);

    private static int GetRound(Strike strike) => strike.Attempt.Round;
}
