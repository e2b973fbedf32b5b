using Millrace.Core.Poison;
using Millrace.Simulation.VirtualTime;

namespace Millrace.Simulation.Checkers;

/// <summary>
/// Checks acquittals. If all strikes of an image are interruptions within the acquittal limit, and the image is
/// converted twice after faults stop, then the image must end with no strikes. Two successes are required because
/// another image can crash the worker before it reports the first.
/// </summary>
internal sealed class AcquittalChecker(InvariantChecker checker, Timeline line, FaultModel faults)
{
    private const int SuccessesMin = 2;
    private static readonly TimeSpan PropagationDelay = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, Case> _cases = [];

    /// <summary>Records an event that was appended to the poison log. Duplicates are ignored.</summary>
    public void RecordEvent(PoisonEvent happened)
    {
        if (happened is not PoisonEvent.Struck { Strike: var strike }) return;
        var hash = strike.Fingerprint.ContentHash;
        if (!_cases.TryGetValue(hash, out var held)) _cases.Add(hash, held = new Case());
        if (!held.Strikes.TryAdd(strike.Id, strike)) return;
        (held.LastAt, held.Successes) = (line.Now, 0);
    }

    /// <summary>Records a successful conversion.</summary>
    /// <param name="hash">The content hash of the image.</param>
    /// <param name="sentAt">The time at which the request was sent.</param>
    public void RecordSuccess(string hash, TimeSpan sentAt)
    {
        if (!_cases.TryGetValue(hash, out var held) || !faults.IsSettled || sentAt < held.LastAt + PropagationDelay)
            return;
        held.Successes++;
        held.LastSuccessAt = line.Now;
    }

    /// <summary>Checks one ledger member at the end of the run.</summary>
    /// <param name="who">The name of the member.</param>
    /// <param name="strikes">Returns the member's strike count for a fingerprint.</param>
    public void CheckFinalState(string who, Func<Fingerprint, int> strikes)
    {
        foreach (var (hash, held) in _cases)
        {
            if (held.Successes < SuccessesMin || !held.IsLiftable || line.Now < held.LastSuccessAt + PropagationDelay)
                continue;
            foreach (var fingerprint in held.Strikes.Values.Select(strike => strike.Fingerprint).Distinct())
            {
                if (strikes(fingerprint) is var count and > 0)
                {
                    checker.ReportViolation(
                        "acquittal", $"{hash[..6]} was converted twice, but {who} counts {count} strikes");
                }
            }
        }
    }

    private sealed class Case
    {
        private static readonly PoisonRules Rules = new();

        public Dictionary<Guid, Strike> Strikes { get; } = [];

        public TimeSpan LastAt { get; set; }

        public TimeSpan LastSuccessAt { get; set; }

        public int Successes { get; set; }

        public bool IsLiftable => Strikes.Count <= Rules.AcquittalsMax
            && Strikes.Values.All(strike => strike is { IsCrash: false, Request: not null });
    }
}
