using Millrace.Core.Poison;
using Millrace.Simulation.VirtualTime;

namespace Millrace.Simulation.Checkers;

/// <summary>Checks how many kernels a poison image crashes, and that no harmless image is quarantined.</summary>
/// <remarks>
/// After faults stop, an image may crash two kernels if its copies arrive sequentially, or one per edge plus one if
/// they arrive concurrently. Each duplicate attempt, such as a hedge, allows one more crash. An image that crashes only
/// some workers is allowed one more crash per possible acquittal. Even during faults, the limit for a single worker is
/// its number of kernels plus one. An image that only causes interruptions gets two rounds, and one after each hold.
/// </remarks>
internal sealed class PoisonChecker(InvariantChecker checker, Timeline line, FaultModel faults, int edges, int kernels)
{
    /// <summary>The largest error of a process's clock, in milliseconds.</summary>
    public const int SkewMaxMs = 20_000;

    private static readonly PoisonRules Rules = new();

    private readonly Dictionary<string, PoisonImage> _images = [];
    private PoisonState _harmless = new(Rules);

    /// <summary>
    /// Records a duplicate attempt, which can crash a second kernel. A duplicate is a hedge, or a ticket redelivered to
    /// the worker that already has it.
    /// </summary>
    public void RecordDuplicate(string hash) => Find(hash).Duplicates++;

    /// <summary>Records that an image crashed a kernel or a whole worker.</summary>
    /// <param name="worker">The worker process. A restarted worker is a different process.</param>
    public void RecordCrash(SimImage image, SimProcess worker)
    {
        var (hash, poison) = (image.Hash, Find(image.Hash));
        poison.Crashes++;
        var here = poison.CrashesByWorker[worker] = poison.CrashesByWorker.GetValueOrDefault(worker) + 1;
        worker.Log($"{hash[..6]} crashes a kernel (crash {poison.Crashes})");
        var hasEvidence = image.Kind is SimImageKind.Crashes or SimImageKind.Spins;
        var lifted = image.Kind == SimImageKind.KillsWorkerByTurns ? Rules.AcquittalsMax : 0;
        var rounds = 2 + lifted + CountEndedHolds(line.Now - poison.FirstAt);
        var concurrent = image.IsSequential ? 1 : edges;
        var most = (hasEvidence ? concurrent + 1 : concurrent * rounds) + poison.Duplicates;
        if (poison.IsAfterRecovery && poison.Crashes > most)
            ReportViolation(hash, $"crashed {poison.Crashes} kernels; the limit is {most}");
        var mostHere = kernels + (hasEvidence ? 1 : rounds - 1);
        if (here > mostHere) ReportViolation(hash, $"crashed {here} kernels of one worker; the limit is {mostHere}");
    }

    /// <summary>Checks that an event in the poison log does not quarantine a harmless image, even briefly.</summary>
    public void CheckEvent(PoisonEvent happened, SimImage image)
    {
        if (image.Kind != SimImageKind.Harmless) return;
        _harmless = _harmless.Apply(happened);
        if (_harmless.GetVerdictForEvent(happened, happened.Time) == PoisonVerdict.Quarantined)
            checker.ReportViolation("bystander", $"{image.Hash[..6]} is harmless but was quarantined");
    }

    // A hold ends early for a process whose clock is ahead of the witness's.
    private static int CountEndedHolds(TimeSpan elapsed)
    {
        for (var holds = 0; ; holds++)
        {
            var shortest = PoisonRules.GetHoldDuration(holds + 1) - TimeSpan.FromMilliseconds(2 * SkewMaxMs);
            if (shortest > elapsed) return holds;
            if (shortest > TimeSpan.Zero) elapsed -= shortest;
        }
    }

    private PoisonImage Find(string hash)
    {
        if (!_images.TryGetValue(hash, out var poison)) _images.Add(hash, poison = new(faults.IsSettled, line.Now));
        return poison;
    }

    private void ReportViolation(string hash, string what) =>
        checker.ReportViolation("poison", $"{hash[..6]} {what} ({line.Now})");

    private sealed class PoisonImage(bool isHeardOf, TimeSpan firstAt)
    {
        public TimeSpan FirstAt => firstAt;

        public bool IsAfterRecovery => isHeardOf;

        public int Crashes { get; set; }

        public int Duplicates { get; set; }

        public Dictionary<SimProcess, int> CrashesByWorker { get; } = [];
    }
}
