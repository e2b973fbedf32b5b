using Millrace.Core.Poison;
using Millrace.Simulation.VirtualTime;

namespace Millrace.Simulation.Checkers;

/// <summary>Checks how many kernels a poison image crashes.</summary>
/// <remarks>
/// After faults stop, an image may crash two kernels if its copies arrive sequentially, or one per edge plus one if
/// they arrive concurrently. Each duplicate attempt, such as a hedge, allows one more crash. An image that crashes only
/// some workers is allowed one more crash per possible acquittal. Even during faults, the limit for a single worker is
/// its number of kernels plus one.
/// </remarks>
internal sealed class PoisonChecker(InvariantChecker checker, Timeline line, FaultModel faults, int edges, int kernels)
{
    private static readonly PoisonRules Rules = new();

    private readonly Dictionary<string, PoisonImage> _images = [];

    /// <summary>
    /// Records a duplicate attempt, which can crash a second kernel. A duplicate is a hedge, or a ticket redelivered to
    /// the worker that already has it.
    /// </summary>
    public void RecordDuplicate(string hash) => Find(hash).Duplicates++;

    /// <summary>Records that an image crashed a kernel or a whole worker.</summary>
    /// <param name="hash">The content hash of the image.</param>
    /// <param name="worker">The worker process. A restarted worker is a different process.</param>
    /// <param name="isSequential">Whether the copies of the image are sent sequentially.</param>
    /// <param name="isIntermittent">Whether the image crashes the worker only on every second attempt.</param>
    public void RecordCrash(string hash, SimProcess worker, bool isSequential, bool isIntermittent)
    {
        var poison = Find(hash);
        poison.Crashes++;
        var here = poison.CrashesByWorker[worker] = poison.CrashesByWorker.GetValueOrDefault(worker) + 1;
        worker.Log($"{hash[..6]} crashes a kernel (crash {poison.Crashes})");
        var lifted = isIntermittent ? Rules.AcquittalsMax : 0;
        var most = (isSequential ? Rules.StrikesToQuarantine : edges + 1) + lifted + poison.Duplicates;
        if (poison.IsAfterRecovery && poison.Crashes > most)
            ReportViolation(hash, $"crashed {poison.Crashes} kernels; the limit is {most}");
        if (here > kernels + 1)
            ReportViolation(hash, $"crashed {here} kernels of one worker; the limit is {kernels + 1}");
    }

    private PoisonImage Find(string hash)
    {
        if (!_images.TryGetValue(hash, out var poison)) _images.Add(hash, poison = new PoisonImage(faults.IsSettled));
        return poison;
    }

    private void ReportViolation(string hash, string what) =>
        checker.ReportViolation("poison", $"{hash[..6]} {what} ({line.Now})");

    private sealed class PoisonImage(bool isHeardOf)
    {
        public bool IsAfterRecovery => isHeardOf;

        public int Crashes { get; set; }

        public int Duplicates { get; set; }

        public Dictionary<SimProcess, int> CrashesByWorker { get; } = [];
    }
}
