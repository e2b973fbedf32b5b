using System.Globalization;

namespace Millrace.Drills.Faults;

/// <summary>
/// Kills a recorder and erases its disk at a moment when the ledger has more of its usage than the object store, from
/// which invoices are generated. Healing restarts the recorder with an empty disk.
/// </summary>
internal sealed class LostDiskFault(Target recorder, RecorderDisk disk, TimeProvider time) : IFault
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    public string Name => $"lose {recorder.Name} with its disk";

    /// <summary>The lost records, or null if no suitable moment occurred.</summary>
    public LostDisk? Lost { get; private set; }

    public async Task InjectAsync(CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        var before = FindLedgerOnlyRecords();
        while (Lost is null && time.GetElapsedTime(start) < Limit)
        {
            await Task.Delay(PollInterval, time, cancellationToken);
            var now = FindLedgerOnlyRecords();
            // Require the same state twice, so that the checkpoint that follows each shipment has also been sent.
            if (now is not null && now == before) await LoseAsync(now);
            before = now;
        }
    }

    public Task<string?> GetEvidenceAsync(CancellationToken cancellationToken) => Task.FromResult(
        Lost is null ? null : $"epoch {Number(Lost.Epoch)}: sequences {Lost.Missing} are only in the ledger");

    public Task HealAsync(CancellationToken cancellationToken) =>
        Lost is null ? Task.CompletedTask : recorder.StartAsync(cancellationToken);

    // Pause the recorder so that its state cannot change between the last check and the kill.
    private async Task LoseAsync(LostDisk wanted)
    {
        await recorder.PauseAsync();
        if (FindLedgerOnlyRecords() != wanted)
        {
            await recorder.ResumeAsync();
            return;
        }
        await recorder.KillAsync();
        Lost = wanted with { At = time.GetUtcNow() };
        foreach (var entry in new DirectoryInfo(disk.Folder).EnumerateFileSystemInfos())
        {
            if (entry is DirectoryInfo folder) folder.Delete(recursive: true);
            else entry.Delete();
        }
    }

    private LostDisk? FindLedgerOnlyRecords()
    {
        if (disk.Shipped("ledger") is not { IsShipping: false } ledger) return null;
        if (disk.Shipped("raw") is not { IsShipping: false } raw || ledger.Done <= raw.Done) return null;
        return new LostDisk(disk.Epoch, raw.Done + 1, ledger.Done, raw.Reaches, DateTimeOffset.MaxValue);
    }

    private static string Number(long number) => number.ToString(CultureInfo.InvariantCulture);
}

/// <summary>The usage records that were lost with a disk.</summary>
/// <param name="Epoch">The epoch that recorded them.</param>
/// <param name="First">First sequence number that is in the ledger but not in the object store.</param>
/// <param name="Last">Last sequence number that is in the ledger but not in the object store.</param>
/// <param name="From">Lower bound on the timestamps of the lost records.</param>
/// <param name="At">When the disk was lost.</param>
internal sealed record LostDisk(long Epoch, long First, long Last, DateTimeOffset From, DateTimeOffset At)
{
    /// <summary>The range of sequence numbers, in the format that billing prints.</summary>
    public string Missing => First == Last
        ? First.ToString(CultureInfo.InvariantCulture)
        : string.Create(CultureInfo.InvariantCulture, $"{First}-{Last}");
}
