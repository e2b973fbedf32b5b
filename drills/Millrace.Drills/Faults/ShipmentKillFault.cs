using System.Globalization;
using Millrace.Harness.Hosts;

namespace Millrace.Drills.Faults;

/// <summary>
/// Kills a recorder while one of its usage batches is waiting at the paused ledger. The ledger then either resumes and
/// stores the batch, whose confirmation the recorder never receives, or is killed and never stores it.
/// </summary>
/// <param name="takes">Whether the ledger stores the batch.</param>
internal sealed class ShipmentKillFault(
    Target ledger, Target recorder, RecorderDisk disk, bool takes, TimeProvider time) : IFault
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan CatchTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);
    private long _unread;

    public string Name =>
        $"kill {recorder.Name} while shipping a batch that the ledger {(takes ? "then stores" : "never stores")}";

    public async Task InjectAsync(CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        while (!await IsCaughtAsync(cancellationToken) && time.GetElapsedTime(start) < Limit)
        {
            // The recorder is blocked on the checkpoint that it sends between two batches. Let that through.
            await ledger.ResumeAsync();
            await Task.Delay(PollInterval, time, cancellationToken);
        }
        await recorder.KillAsync();
        // The recorder's files no longer change, so they show what was in flight at the kill.
        _unread = await UnreadAsync();
    }

    public Task<string?> GetEvidenceAsync(CancellationToken cancellationToken) => Task.FromResult<string?>(
        _unread == 0 ? null : string.Create(
            CultureInfo.InvariantCulture, $"{_unread} bytes from {recorder.Name} were in flight at the kill"));

    public async Task HealAsync(CancellationToken cancellationToken)
    {
        if (takes)
        {
            await ledger.ResumeAsync();
        }
        else
        {
            await ledger.KillAsync();
            await ledger.StartAsync(cancellationToken);
        }
        await recorder.StartAsync(cancellationToken);
    }

    private async Task<bool> IsCaughtAsync(CancellationToken cancellationToken)
    {
        await ledger.PauseAsync();
        for (var waited = TimeSpan.Zero; waited < CatchTimeout; waited += PollInterval)
        {
            if (await UnreadAsync() > 0) return true;
            await Task.Delay(PollInterval, time, cancellationToken);
        }
        return false;
    }

    private async Task<long> UnreadAsync() =>
        disk.Shipped("ledger") is { IsShipping: true } ? await BytesAsync() : 0;

    // Returns the number of unread bytes in the ledger's socket receive buffers.
    private async Task<long> BytesAsync()
    {
        var said = await Shell.RunAsync(ledger.Host, "ss", "-Htn", "dst", recorder.Host.Address);
        return said.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Sum(words => long.Parse(words[1], CultureInfo.InvariantCulture));
    }
}
