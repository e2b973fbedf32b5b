using Millrace.Core.Poison;
using Millrace.Simulation.Clockwork;

namespace Millrace.Simulation.Judging;

/// <summary>Checks how many kernels a poison image crashes.</summary>
/// <remarks>
/// After faults stop, an image may crash two kernels if its copies arrive sequentially, or one per edge plus one if
/// they arrive concurrently. Each duplicate attempt, such as a hedge, allows one more crash. An image that crashes only
/// some workers is allowed one more crash per possible acquittal. Even during faults, the limit for a single worker is
/// its number of kernels plus one.
/// </remarks>
internal sealed class PoisonJudge(Judge checker, Timeline line, Weather faults, int edges, int kernels)
{
    private static readonly PoisonRules Rules = new();

    private readonly Dictionary<string, Pill> _pills = [];

    /// <summary>
    /// Records a duplicate attempt, which can crash a second kernel. A duplicate is a hedge, or a ticket redelivered to
    /// the worker that already has it.
    /// </summary>
    public void Doubled(string hash) => Find(hash).Doubles++;

    /// <summary>Records that an image crashed a kernel or a whole worker.</summary>
    /// <param name="hash">The content hash of the image.</param>
    /// <param name="worker">The worker process. A restarted worker is a different process.</param>
    /// <param name="isSequential">Whether the copies of the image are sent sequentially.</param>
    /// <param name="isIntermittent">Whether the image crashes the worker only on every second attempt.</param>
    public void Killed(string hash, SimProcess worker, bool isSequential, bool isIntermittent)
    {
        var poison = Find(hash);
        poison.Deaths++;
        var here = poison.Here[worker] = poison.Here.GetValueOrDefault(worker) + 1;
        worker.Say($"{hash[..6]} crashes a kernel (crash {poison.Deaths})");
        var lifted = isIntermittent ? Rules.AcquittalsMax : 0;
        var most = (isSequential ? Rules.StrikesToQuarantine : edges + 1) + lifted + poison.Doubles;
        if (poison.IsHeardOf && poison.Deaths > most)
            Broken(hash, $"crashed {poison.Deaths} kernels; the limit is {most}");
        if (here > kernels + 1) Broken(hash, $"crashed {here} kernels of one worker; the limit is {kernels + 1}");
    }

    private Pill Find(string hash)
    {
        if (!_pills.TryGetValue(hash, out var poison)) _pills.Add(hash, poison = new Pill(faults.IsSettled));
        return poison;
    }

    private void Broken(string hash, string what) => checker.Broken("poison", $"{hash[..6]} {what} ({line.Now})");

    private sealed class Pill(bool isHeardOf)
    {
        public bool IsHeardOf => isHeardOf;

        public int Deaths { get; set; }

        public int Doubles { get; set; }

        public Dictionary<SimProcess, int> Here { get; } = [];
    }
}
