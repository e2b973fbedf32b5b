namespace Millrace.Simulation.Clockwork;

/// <summary>
/// The fault probabilities of one seed. They are chosen randomly for each seed, so some seeds have few faults.
/// </summary>
internal sealed class Weather
{
    private readonly Timeline _line;
    private readonly HashSet<(string, string)> _cuts = [];
    private bool _fair;

    /// <summary>Chooses the probabilities.</summary>
    /// <param name="crashMost">
    /// The maximum crash probability per step. Use a higher value for scenarios with few steps.
    /// </param>
    public Weather(Timeline line, double crashMost = 0.006)
    {
        _line = line;
        LossShare = Draw(0.04);
        RepeatShare = Draw(0.04);
        SlowShare = Draw(0.10);
        CrashShare = Draw(crashMost);
        KernelKillShare = Draw(0.03);
        CrashesLeft = line.Chance.Next(6);
    }

    public double LossShare { get; }

    public double RepeatShare { get; }

    public double SlowShare { get; }

    public double CrashShare { get; }

    public double KernelKillShare { get; }

    /// <summary>The number of random crashes that may still be injected.</summary>
    public int CrashesLeft { get; private set; }

    /// <summary>Whether fault injection has stopped.</summary>
    public bool IsFair => _fair;

    /// <summary>Stops all message loss, partitions, duplicates, extra delays and crashes.</summary>
    public void Clear()
    {
        _fair = true;
        _cuts.Clear();
    }

    /// <summary>Whether faults stopped long enough ago for all processes to have recovered.</summary>
    public bool IsSettled { get; private set; }

    public void Settle() => IsSettled = true;

    public bool IsCut(SimProcess one, SimProcess other) =>
        _cuts.Count > 0 && _cuts.Contains(Pair(one.Name, other.Name));

    /// <summary>Partitions two processes from each other for the given time.</summary>
    public void Cut(string one, string other, TimeSpan time)
    {
        if (_fair) return;
        var pair = Pair(one, other);
        if (!_cuts.Add(pair)) return;
        _line.After(time, null, () => _cuts.Remove(pair));
    }

    /// <summary>Returns a random one-way network delay.</summary>
    public TimeSpan Delay() =>
        !_fair && _line.Hits(SlowShare) ? _line.Between(20, 800) : _line.Between(0.1, 3);

    public bool Loses() => !_fair && _line.Hits(LossShare);

    public bool Repeats() => !_fair && _line.Hits(RepeatShare);

    public bool KillsKernel() => !_fair && _line.Hits(KernelKillShare);

    /// <summary>Kills the process at random and returns whether it was killed.</summary>
    public bool Crashes(SimProcess process, string step)
    {
        if (_fair || CrashesLeft == 0 || !process.MayCrash || !process.IsAlive || !_line.Hits(CrashShare)) return false;
        CrashesLeft--;
        process.Kill(step);
        return true;
    }

    // Each kind of fault is disabled in half of the seeds.
    private double Draw(double most) => _line.Hits(0.5) ? _line.Chance.NextDouble() * most : 0;

    private static (string, string) Pair(string one, string other) =>
        string.CompareOrdinal(one, other) < 0 ? (one, other) : (other, one);
}
