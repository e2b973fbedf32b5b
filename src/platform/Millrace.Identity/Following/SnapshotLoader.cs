using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;

namespace Millrace.Identity.Following;

/// <summary>
/// Loads a snapshot into a new table, so that a truncated or rejected snapshot does not affect the current table.
/// </summary>
internal sealed partial class SnapshotLoader(
    IIdentityFeed feed, IdentityCache known, IOptions<IdentityOptions> options, TimeProvider time,
    ILogger<SnapshotLoader> log)
{
    // In a smaller table, deleting a single tenant could trigger the minimum size check.
    private const int SizeCheckThreshold = 20;

    /// <summary>Loads a snapshot.</summary>
    /// <exception cref="IdentityFeedException">
    /// The snapshot was truncated, timed out, or is much smaller than the current table.
    /// </exception>
    public async Task<IdentityTable> ReadAsync(IdentityReader reader, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(options.Value.SnapshotTimeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return await FillAsync(reader, linked.Token);
        }
        catch (OperationCanceledException exception) when (!cancellationToken.IsCancellationRequested)
        {
            throw new IdentityFeedException("Timed out loading a snapshot from the management service.", exception);
        }
    }

    private async Task<IdentityTable> FillAsync(IdentityReader reader, CancellationToken cancellationToken)
    {
        var table = new IdentityTable();
        IdentityPage? first = null;
        var isWhole = false;
        await foreach (var page in feed.ReadSnapshotAsync(reader, cancellationToken))
        {
            // Changes made during the snapshot are fetched afterwards, starting from the first page's head revision.
            first ??= page;
            isWhole = page.IsLast;
            table.Apply(page.Entries, reaches: 0);
        }
        if (!isWhole) throw new IdentityFeedException("The snapshot from the management service was truncated.");
        ThrowIfTooSmall(table.Count);
        table.Apply(first! with { Entries = [], Reaches = first.Head });
        known.RecordContact(first);
        return table;
    }

    private void ThrowIfTooSmall(long received)
    {
        if (known.Table is not { Count: >= SizeCheckThreshold } table) return;
        if (received >= table.Count * options.Value.SnapshotShareMin) return;
        LogDoubted(received, table.Count);
        throw new IdentityFeedException(
            "The snapshot from the management service was rejected because it has far fewer entries than expected.");
    }

    [LoggerMessage(10005, LogLevel.Error,
        "Rejected a snapshot with only {Told} plans, tenants and keys, far fewer than the {Known} that this "
        + "process has cached. Continuing with cached data. "
        + "Check that the management service uses the correct database. If it does, set "
        + "Identity:SnapshotShareMin to 0 and restart.")]
    private partial void LogDoubted(long told, long known);
}
