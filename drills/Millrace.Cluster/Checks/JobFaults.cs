using Millrace.Engines;
using Millrace.Region.Watch;

namespace Millrace.Cluster.Checks;

/// <summary>
/// Injects a sequence of faults while jobs are submitted. Each fault is triggered at a fixed number of submissions.
/// </summary>
internal sealed class JobFaults
{
    /// <summary>Number of steps in the sequence.</summary>
    public const int StepCount = 6;

    private readonly CheckContext _context;
    private readonly CancellationToken _cancellationToken;
    private readonly Dictionary<int, Func<Task>> _steps;
    private Task _last = Task.CompletedTask;
    private RabbitNode? _leader;

    /// <summary>Spreads the steps over the given number of jobs.</summary>
    public JobFaults(CheckContext context, int jobs, CancellationToken cancellationToken)
    {
        (_context, _cancellationToken) = (context, cancellationToken);
        _steps = new()
        {
            [jobs * 1 / 10] = KillLeaderAsync,
            [jobs * 3 / 10] = RestartLeaderAsync,
            [jobs * 4 / 10] = KillWorkerAsync,
            [jobs * 5 / 10] = RestartWorkerAsync,
            [jobs * 6 / 10] = KillStorageAsync,
            [jobs * 8 / 10] = RestartStorageAsync,
        };
    }

    public List<string> Happened { get; } = [];

    /// <summary>Reports the number of submitted jobs, and starts the step that is due at that count.</summary>
    public void OnProgress(int count)
    {
        if (_steps.TryGetValue(count, out var harm)) _last = After(_last, harm);
    }

    /// <summary>Returns a task that completes when the last step has finished.</summary>
    public Task EndAsync() => _last;

    private static async Task After(Task before, Func<Task> harm)
    {
        await before;
        await harm();
    }

    private async Task KillLeaderAsync()
    {
        _leader = await Leaders.BusiestAsync(_context.Region.Brokers, "bulk");
        await _leader.KillAsync();
        Note($"leader {_leader.Name} killed");
    }

    private async Task RestartLeaderAsync()
    {
        await _leader!.StartAsync(_cancellationToken);
        Note($"{_leader.Name} restarted");
    }

    private async Task KillWorkerAsync()
    {
        await _context.Region.Workers[0].KillAsync();
        Note($"{_context.Region.Workers[0].Name} killed");
    }

    private async Task RestartWorkerAsync()
    {
        var worker = await _context.Region.RestartAsync(_context.Region.Workers[0], _cancellationToken);
        Note($"{worker.Name} restarted");
    }

    private async Task KillStorageAsync()
    {
        await _context.Region.Store!.Cluster.Nodes[0].KillAsync();
        Note("storage node 1 killed");
    }

    private async Task RestartStorageAsync()
    {
        await _context.Region.Store!.Cluster.Nodes[0].StartAsync(_cancellationToken);
        Note("storage node 1 restarted");
    }

    private void Note(string text)
    {
        Console.Out.WriteLine("  " + text);
        Happened.Add(text);
    }
}
