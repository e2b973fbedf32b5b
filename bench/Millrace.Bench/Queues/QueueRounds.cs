namespace Millrace.Bench.Queues;

/// <summary>The per-round measurements of one ticket loop.</summary>
internal sealed class QueueRounds(ITicketLoop loop)
{
    public string Name => loop.Name;

    public List<double> PerSecond { get; } = [];

    /// <summary>CPU time of this process, in microseconds per ticket.</summary>
    public List<double> OwnCpu { get; } = [];

    /// <summary>CPU time of the brokers, in microseconds per ticket.</summary>
    public List<double> EngineCpu { get; } = [];

    public async Task RunAsync(int tickets, int inFlight, TimeProvider time, CancellationToken cancellationToken)
    {
        var (own, engines, start) = (OwnCpuTime(), EngineCpuTime(), time.GetTimestamp());
        await loop.RunAsync(tickets, inFlight, cancellationToken);
        PerSecond.Add(tickets / time.GetElapsedTime(start).TotalSeconds);
        OwnCpu.Add((OwnCpuTime() - own).TotalMicroseconds / tickets);
        EngineCpu.Add((EngineCpuTime() - engines).TotalMicroseconds / tickets);
    }

    /// <summary>Discards the warm-up rounds.</summary>
    public void Reset()
    {
        PerSecond.Clear();
        OwnCpu.Clear();
        EngineCpu.Clear();
    }

    private static TimeSpan OwnCpuTime() => ProcessStats.Read(Environment.ProcessId)!.Own;

    private TimeSpan EngineCpuTime() => loop.Engines.Aggregate(
        TimeSpan.Zero, (sum, engine) => sum + (ProcessStats.Read(engine)?.Own ?? TimeSpan.Zero));
}
