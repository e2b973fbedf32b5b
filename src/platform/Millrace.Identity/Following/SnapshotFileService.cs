using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Directories;
using Millrace.Core.Identity;
using Millrace.Identity.Snapshots;

namespace Millrace.Identity.Following;

/// <summary>
/// Loads the snapshot file before the process starts serving, and saves the file periodically and on graceful shutdown.
/// Does nothing if no directory is configured.
/// </summary>
internal sealed partial class SnapshotFileService(
    IdentityCache known, CredentialRetirement retirement, IdentityMetrics metrics, IOptions<IdentityOptions> options,
    TimeProvider time, ILogger<SnapshotFileService> log) : BackgroundService
{
    private readonly IdentitySnapshotFile? _snapshotFile = options.Value.Folder.Length > 0
        ? new IdentitySnapshotFile(options.Value.Folder)
        : null;

    private (IdentityTable? Table, IdentityDigest? Digest, long Reaches, RegionView? Regions) _saved;

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        if (_snapshotFile is not null) await LoadAsync(_snapshotFile, cancellationToken);
        await base.StartAsync(cancellationToken);
    }

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        if (_snapshotFile is not null) await SaveAsync(_snapshotFile, cancellationToken);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (_snapshotFile is null) return;
        using var timer = new PeriodicTimer(options.Value.SaveInterval, time);
        try
        {
            while (await timer.WaitForNextTickAsync(stoppingToken)) await SaveAsync(_snapshotFile, stoppingToken);
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // StopAsync performs the final save.
        }
    }

    private async Task LoadAsync(IdentitySnapshotFile copy, CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        var reading = await copy.ReadAsync(cancellationToken);
        if (reading.Table is not { } table)
        {
            if (reading.Reason.Length == 0) return;
            metrics.RecordSnapshotFileAccess("refused");
            LogRefused(options.Value.Folder, reading.Reason);
            return;
        }
        // The age would be negative if the clock was set back after the file was saved.
        var age = time.GetUtcNow() - reading.HeardAt;
        known.ReplaceTable(table, age > TimeSpan.Zero ? age : TimeSpan.Zero);
        _saved = GetState(table);
        metrics.RecordSnapshotFileAccess("read");
        LogRead(table.Count, table.AppliedRevision, (long)time.GetElapsedTime(began).TotalMilliseconds);
    }

    private async Task SaveAsync(IdentitySnapshotFile copy, CancellationToken cancellationToken)
    {
        var hasRevocations = !retirement.IsRetired;
        if (known.Table is not { } table || known.Age is not { } age) return;
        var (state, heardAt) = (GetState(table), time.GetUtcNow() - age);
        try
        {
            if (state == _saved) await copy.WriteLastContactAsync(heardAt, cancellationToken);
            else await copy.WriteAsync(table, heardAt, cancellationToken);
            if (state != _saved) metrics.RecordSnapshotFileAccess("written");
            _saved = state;
            if (hasRevocations && !retirement.IsRetired) retirement.DeleteFile();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            metrics.RecordSnapshotFileAccess("failed");
            LogNotWritten(options.Value.Folder, WriteAccess.FindError(options.Value.Folder) ?? exception.Message);
        }
    }

    private static (IdentityTable? Table, IdentityDigest? Digest, long Reaches, RegionView? Regions) GetState(
        IdentityTable table) => (table, table.Digest, table.AppliedRevision, table.RegionView);

    [LoggerMessage(10010, LogLevel.Information,
        "Loaded {Entries} plans, tenants and keys up to revision {Revision} from disk in {Milliseconds} ms.")]
    private partial void LogRead(long entries, long revision, long milliseconds);

    [LoggerMessage(10011, LogLevel.Error,
        "Ignoring the unusable identity snapshot file in {Folder} and fetching a new snapshot: {Reason}")]
    private partial void LogRefused(string folder, string reason);

    [LoggerMessage(10012, LogLevel.Warning,
        "Could not update the identity snapshot file in {Folder}; the existing file is unchanged: {Reason}")]
    private partial void LogNotWritten(string folder, string reason);
}
