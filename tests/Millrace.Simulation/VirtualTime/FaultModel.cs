namespace Millrace.Simulation.VirtualTime;

/// <summary>
/// The fault probabilities of one seed. They are chosen randomly for each seed, so some seeds have few faults.
/// </summary>
internal sealed class FaultModel
{
    private static readonly TimeSpan RetransmissionTimeout = TimeSpan.FromMilliseconds(200);

    private readonly Timeline _line;
    private readonly HashSet<(string, string)> _partitions = [];
    private bool _isStopped;

    /// <summary>Chooses the probabilities.</summary>
    /// <param name="crashMost">
    /// The maximum crash probability per step. Use a higher value for scenarios with few steps.
    /// </param>
    public FaultModel(Timeline line, double crashMost = 0.006)
    {
        _line = line;
        LossProbability = Draw(0.04);
        DuplicateProbability = Draw(0.04);
        SlowProbability = Draw(0.10);
        CrashProbability = Draw(crashMost);
        KernelKillProbability = Draw(0.03);
        CrashesLeft = line.Chance.Next(6);
    }

    public double LossProbability { get; }

    public double DuplicateProbability { get; }

    public double SlowProbability { get; }

    public double CrashProbability { get; }

    public double KernelKillProbability { get; }

    /// <summary>The number of random crashes that may still be injected.</summary>
    public int CrashesLeft { get; private set; }

    /// <summary>Whether fault injection has stopped.</summary>
    public bool IsStopped => _isStopped;

    /// <summary>Stops all message loss, partitions, duplicates, extra delays and crashes.</summary>
    public void Clear()
    {
        _isStopped = true;
        _partitions.Clear();
    }

    /// <summary>Whether faults stopped long enough ago for all processes to have recovered.</summary>
    public bool IsSettled { get; private set; }

    public void Settle() => IsSettled = true;

    /// <summary>
    /// Returns whether a caller's region is disconnected from the callee. Not affected by <see cref="Clear"/>.
    /// </summary>
    public Func<SimProcess, SimProcess, bool> IsCutOff { get; set; } = static (_, _) => false;

    public bool IsPartitioned(SimProcess one, SimProcess other) =>
        (_partitions.Count > 0 && _partitions.Contains(Pair(one.Name, other.Name))) || IsCutOff(one, other);

    /// <summary>Partitions two processes from each other for the given time.</summary>
    public void Partition(string one, string other, TimeSpan time)
    {
        if (_isStopped) return;
        var pair = Pair(one, other);
        if (!_partitions.Add(pair)) return;
        _line.After(time, null, () => _partitions.Remove(pair));
    }

    /// <summary>The fraction of messages that TCP must send again. Not affected by <see cref="Clear"/>.</summary>
    public double PacketLoss { get; set; }

    /// <summary>Returns a random one-way network delay.</summary>
    public TimeSpan Delay()
    {
        var delay = !_isStopped && _line.Hits(SlowProbability) ? _line.Between(20, 800) : _line.Between(0.1, 3);
        for (var timeout = RetransmissionTimeout; _line.Hits(PacketLoss); timeout *= 2) delay += timeout;
        return delay;
    }

    public bool Loses() => !_isStopped && _line.Hits(LossProbability);

    public bool Repeats() => !_isStopped && _line.Hits(DuplicateProbability);

    public bool KillsKernel() => !_isStopped && _line.Hits(KernelKillProbability);

    /// <summary>Kills the process at random and returns whether it was killed.</summary>
    public bool Crashes(SimProcess process, string step)
    {
        if (_isStopped || CrashesLeft == 0 || !process.MayCrash || !process.IsAlive || !_line.Hits(CrashProbability))
            return false;
        CrashesLeft--;
        process.Kill(step);
        return true;
    }

    // Each kind of fault is disabled in half of the seeds.
    private double Draw(double most) => _line.Hits(0.5) ? _line.Chance.NextDouble() * most : 0;

    private static (string, string) Pair(string one, string other) =>
        string.CompareOrdinal(one, other) < 0 ? (one, other) : (other, one);
}
