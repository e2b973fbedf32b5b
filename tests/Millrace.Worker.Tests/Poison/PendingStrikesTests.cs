using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Poison;
using Millrace.Core.Retries;
using Millrace.Testing;
using Millrace.Worker.Poison;
using Millrace.Worker.Tests.Leases;

namespace Millrace.Worker.Tests.Poison;

public sealed class PendingStrikesTests
{
    private const int BudgetSpent = 2026;

    [Fact]
    public async Task AddToLedger_WhenTenantExceedsCrashBudget_LogsOnce()
    {
        using var log = new LogLines();
        using var loggers = LoggerFactory.Create(builder => builder.AddProvider(log));
        using var pending = new PendingStrikes(
            new MemoryLedger(), new Jitter(new Random(1)), Options.Create(new LeaseOptions()), TimeProvider.System,
            loggers.CreateLogger<PendingStrikes>());

        var cancel = TestContext.Current.CancellationToken;
        for (var death = 1; death <= 8; death++)
        {
            await pending.AddToLedgerAsync(Strike(death, new WorkKind("gif/webp")), cancel);
            await pending.AddToLedgerAsync(Strike(100 + death, WorkKind.None), cancel);
            Assert.Equal(death > 5 ? 1 : 0, log.All.Count(line => line.Event == BudgetSpent));
        }

        var said = log.All.Single(line => line.Event == BudgetSpent).Text;
        Assert.Contains("anna", said, StringComparison.Ordinal);
        Assert.Contains("gif/webp", said, StringComparison.Ordinal);
    }

    private static PoisonEvent.Struck Strike(int number, WorkKind work) => new(new Strike(
        new Guid(number, 0, 0, new byte[8]), Fingerprint.ForImage(number.ToString("x64", null), "build"), "anna",
        CrashCause.Signal, "worker", TimeProvider.System.GetUtcNow(), null, work, new(Round: 1, IsIsolated: true)));
}
