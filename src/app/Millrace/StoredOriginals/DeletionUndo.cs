using System.Net;
using Millrace.Client;
using Millrace.Convert;
using Millrace.Core.Originals;

namespace Millrace.StoredOriginals;

/// <summary>
/// Prints the command that undoes a deletion or replacement. The times and numbers come from the trash, because
/// this machine's clock can differ from the server's.
/// </summary>
internal sealed class DeletionUndo(OriginalsConnection call, string prefix)
{
    private const string NotInTrash = "This cannot be undone, because the trash is turned off.";

    // The listing must also run after Ctrl+C.
    private static readonly TimeSpan ListTimeout = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan ClockSkewMax = TimeSpan.FromMinutes(1);

    private readonly DateTimeOffset _started = TimeProvider.System.GetUtcNow();
    private readonly HashSet<string> _earlierIds = [];
    private TrashEntry? _previous;
    private string? _obstacle;

    /// <summary>The commands that must run before the trash is restored.</summary>
    public IReadOnlyList<string> Preparation { get; set; } = [];

    /// <summary>Notes the newest entry of the trash. Call this before the deletion.</summary>
    public static async Task<DeletionUndo> StartAsync(OriginalsConnection call, string prefix)
    {
        var undo = new DeletionUndo(call, prefix);
        try
        {
            await undo.FindPreviousAsync();
        }
        catch (MillraceException exception)
        {
            undo._obstacle = Explain(exception);
        }
        return undo;
    }

    /// <param name="deleted">The number of originals that are known to be deleted or replaced.</param>
    /// <param name="isComplete">False if a request that failed or was interrupted may still take effect.</param>
    /// <param name="isSelected">Returns whether the deletion covers a path.</param>
    public async Task PrintAsync(long deleted, bool isComplete, Func<string, bool> isSelected)
    {
        if (deleted == 0 && isComplete) return;
        var entries = _obstacle is null ? await ListAsync(isSelected) : [];
        Console.Error.WriteLine(_obstacle switch
        {
            null when entries.Count > 0 => Describe(entries, deleted, isComplete),
            null when deleted == 0 => "The trash has no originals from this command.",
            null => NotInTrash,
            _ => $"{_obstacle} It is unknown how many originals can be restored, and until when. This command restores "
                + "them, if the key has the write scope and this machine's clock is not ahead of the server's:\n"
                + FormatCommand(prefix, _started, until: null),
        });
    }

    /// <summary>Warns if the deletion of one original is known to have left nothing in the trash.</summary>
    public async Task WarnIfLostAsync(string path)
    {
        if (_obstacle is not null) return;
        var entries = await ListAsync(each => OriginalPath.Normalize(each) == OriginalPath.Normalize(path));
        if (_obstacle is null && entries.Count == 0) Console.Error.WriteLine(NotInTrash);
    }

    private string Describe(List<TrashEntry> entries, long deleted, bool isComplete)
    {
        // The trash compares composed paths, which can lack a prefix that ends before an accent.
        var composed = OriginalPath.Normalize(prefix);
        var isCommon = entries.TrueForAll(
            entry => OriginalPath.Normalize(entry.Original.Path).StartsWith(composed, StringComparison.Ordinal));
        var loss = entries.Count < deleted
            ? $"Only {entries.Count} of the {deleted} previous originals are in the trash. "
            : "";
        var deadline = TimeText.Format(entries[^1].ExpiresAt);
        var replaced = entries.Count(entry => entry.Reason == "replaced");
        var command =
            FormatCommand(isCommon ? prefix : "", entries[^1].DeletedAt, isComplete ? entries[0].DeletedAt : null);
        var note = replaced > 0 ? $", of which {replaced} were replaced" : "";

        // After a rename has been undone, a file at the path is a later upload.
        var option = replaced > 0 && Preparation.Count == 0 ? " --overwrite" : "";
        var originals = Report.Count(entries.Count, "original");
        return $"{loss}To restore {originals}{note}, run this before {deadline}:\n{command}{option}";
    }

    private string FormatCommand(string selected, DateTimeOffset since, DateTimeOffset? until)
    {
        var restore = PrintedCommand.Format(
            call, "trash restore", (TrashOptions.Prefix.Name, selected == "" ? null : selected),
            (TrashOptions.Since.Name, TimeText.Format(since)),
            (TrashOptions.Until.Name, until is { } end ? TimeText.Format(end) : null));
        return "  " + string.Join(" &&\n  ", Preparation.Append(restore));
    }

    // An entry that a wrong clock has dated in the future sorts before those of this deletion.
    private async Task FindPreviousAsync()
    {
        await foreach (var entry in call.Originals.Trash.ListAsync(null, call.Cancel))
        {
            _earlierIds.Add(entry.Id);
            if (entry.DeletedAt > _started + ClockSkewMax) continue;
            _previous = entry;
            return;
        }
    }

    private async Task<List<TrashEntry>> ListAsync(Func<string, bool> isSelected)
    {
        using var timeout = new CancellationTokenSource(ListTimeout);
        try
        {
            return await call.Originals.Trash.ListAsync(new() { Since = _previous?.DeletedAt }, timeout.Token)
                .TakeWhile(entry => entry.Id != _previous?.Id)
                .Where(entry => !_earlierIds.Contains(entry.Id) && isSelected(entry.Original.Path))
                .ToListAsync(timeout.Token);
        }
        catch (Exception exception)
            when (exception is MillraceException or HttpRequestException or OperationCanceledException)
        {
            _obstacle = Explain(exception);
            return [];
        }
    }

    private static string Explain(Exception exception) => exception switch
    {
        MillraceException { StatusCode: HttpStatusCode.Forbidden } => "The API key cannot list the trash.",
        _ => $"The trash could not be listed: {exception.Message.TrimEnd('.')}.",
    };
}
