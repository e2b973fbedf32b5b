using Millrace.Core.Poison;
using Millrace.Worker.Edges;

namespace Millrace.Worker.Tests.Leases;

/// <summary>An edge that never reads the poison ledger, and therefore knows only the reported strikes.</summary>
internal sealed class LaggingEdge : IStrikeReporter
{
    public MemoryLedger Known { get; } = new();

    /// <summary>Runs before a report is applied.</summary>
    public Func<Task> OnReport { get; set; } = () => Task.CompletedTask;

    public async Task ReportAsync(IReadOnlyList<Strike> strikes)
    {
        await OnReport();
        foreach (var strike in strikes) await Known.AddStrikeAsync(strike, CancellationToken.None);
    }
}
