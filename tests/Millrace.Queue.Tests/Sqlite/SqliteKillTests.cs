using System.Globalization;
using Millrace.Contracts.Tickets;
using Millrace.Core.Tickets;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Queue.Tests.Sqlite;

/// <summary>
/// Kills a process that uses the queue at random times and verifies that no acknowledged ticket is lost.
/// </summary>
public sealed class SqliteKillTests
{
    private const int Chains = 2;
    private const int LinesMax = 400;

    [Theory]
    [InlineData(20)]
    [InlineData(100, Traits = ["Length", "long"])]
    public async Task Queue_WhenProcessIsKilledRepeatedly_LosesNothingAcknowledged(int killsEach)
    {
        var histories = await Task.WhenAll(
            Enumerable.Range(1, Chains).Select(seed => Task.Run(() => RunKillSequenceAsync(seed, killsEach))));

        var (stored, completed) = (histories.Sum(one => one.Stored), histories.Sum(one => one.Completed));
        TestContext.Current.SendDiagnosticMessage("{0} enqueues and {1} completions acknowledged", stored, completed);
        Assert.All([stored, completed], count => Assert.InRange(count, killsEach * 10, int.MaxValue));
    }

    private static async Task<VictimHistory> RunKillSequenceAsync(int seed, int kills)
    {
        await using var folder = new QueueDirectory();
        var (random, history) = (new Random(seed), new VictimHistory());
        for (var kill = 0; kill < kills; kill++)
        {
            // One run in ten is killed before it has opened the file.
            await RunAndKillAsync(folder.Options.Folder, history, random.Next(10) == 0 ? 0 : random.Next(LinesMax));
            await VerifyAsync(folder, history, takeOut: random.Next(4) == 0);
        }
        return history;
    }

    // The process keeps running while the test reads its output, so the kill can land at any instruction.
    private static async Task RunAndKillAsync(string folder, VictimHistory history, int lines)
    {
        await using var victim = new ChildProcess(
            "dotnet", TestFiles.Victim, "queue", folder, Number(history.NextFirst));
        for (var heard = 0; heard < lines; heard++)
        {
            var line = await victim.ReadLineAsync();
            Assert.True(line is not null, victim.Errors);
            history.Record(line);
        }
        victim.Kill();
        while (await victim.ReadLineAsync() is { } line) history.Record(line);
    }

    private static async Task VerifyAsync(QueueDirectory folder, VictimHistory history, bool takeOut)
    {
        await using var queue = await folder.OpenQueueAsync();
        var count = (int)queue.Health[0].Lanes[(int)Lane.Bulk].Depth;
        await using var consumer = new Consumer(queue, credit: count + 2);
        var leases = await consumer.NextAsync(count);
        history.Verify(leases);
        foreach (var lease in leases.Where(_ => takeOut))
        {
            history.Record($"b {lease.Ticket.Number()}");
            Assert.True(await lease.CompleteAsync());
            history.Record($"- {lease.Ticket.Number()}");
        }
    }

    private static string Number(int number) => number.ToString(CultureInfo.InvariantCulture);
}
