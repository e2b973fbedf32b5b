using Millrace.Client;

namespace Millrace.WebConsole.Originals;

/// <summary>Starts one erasure or dry run, and polls it until it is complete.</summary>
/// <param name="path">The path of an original, or that of a folder, which ends in a slash.</param>
internal sealed class ErasureRequest(string path, bool dryRun)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    private Erasure _total = new(0, 0, 0, 0, 0);
    private string? _cursor;

    /// <summary>Whether the server has accepted the erasure, and will therefore finish it by itself.</summary>
    public bool IsAccepted => _cursor is not null;

    /// <summary>The server's last description of the progress, which completes "Waiting for ...".</summary>
    public string? WaitingFor { get; private set; }

    /// <summary>Returns the counts. After an exception, another call continues with the same erasure.</summary>
    /// <param name="onWait">Called after each response that is not the last.</param>
    public async Task<Erasure> RunAsync(LibraryRequests requests, Action onWait)
    {
        var isFolder = OriginalPaths.IsFolder(path);
        while (true)
        {
            var body = new { path = isFolder ? null : path, prefix = isFolder ? path : null, dryRun, cursor = _cursor };
            var step = await requests.PostAsync<Step>("erase", body);
            _total = new(
                _total.Originals + step.Originals, _total.TrashEntries + step.TrashEntries, _total.Jobs + step.Jobs,
                _total.Events + step.Events, _total.Uploads + step.Uploads);
            if (step.Complete) return _total with { VersionsRemain = step.VersionsRemain };
            (_cursor, WaitingFor) = (step.Next, step.WaitingFor);
            onWait();
            await requests.DelayAsync(PollInterval);
        }
    }

    private sealed record Step(
        long Originals, long TrashEntries, long Jobs, long Events, long Uploads, bool Complete, string? Next,
        string? WaitingFor, bool VersionsRemain);
}
