using System.Net;
using Millrace.Client;
using Millrace.Core.Originals;

namespace Millrace.StoredOriginals;

/// <summary>
/// Prints the command that undoes a bulk deletion or replacement. The times and numbers come from the trash, because
/// this machine's clock can differ from the server's, and because a full trash drops entries.
/// </summary>
internal sealed class DeletionUndo(OriginalsConnection call, string prefix)
{
    // The listing must also run after Ctrl+C.
    private static readonly TimeSpan ListTimeout = TimeSpan.FromMinutes(1);

    private readonly DateTimeOffset _started = TimeProvider.System.GetUtcNow();
    private TrashEntry? _previous;
    private string? _obstacle;

    /// <summary>Notes the newest entry of the trash. Call this before the deletion.</summary>
    public static async Task<DeletionUndo> StartAsync(OriginalsConnection call, string prefix)
    {
        var undo = new DeletionUndo(call, prefix);
        try
        {
            undo._previous = await call.Originals.Trash.ListAsync(null, call.Cancel).FirstOrDefaultAsync(call.Cancel);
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
            null => "This cannot be undone, because the trash is turned off or full.",
            TrashOptions.NoTrash => $"{_obstacle} Deleted and replaced originals cannot be restored.",
            _ => $"{_obstacle} It is unknown how many originals can be restored, and until when. This command restores "
                + "them, if the key has the write scope and this machine's clock is not ahead of the server's:\n"
                + FormatCommand(prefix, _started, until: null),
        });
    }

    private string Describe(List<TrashEntry> entries, long deleted, bool isComplete)
    {
        // The trash compares composed paths, which can lack a prefix that ends before an accent.
        var composed = OriginalPath.Normalize(prefix);
        var isCommon = entries.TrueForAll(
            entry => OriginalPath.Normalize(entry.Original.Path).StartsWith(composed, StringComparison.Ordinal));
        var loss = entries.Count < deleted
            ? $"Only {entries.Count} of the {deleted} previous originals fit in the trash. "
            : "";
        var deadline = TimeText.Format(entries[^1].ExpiresAt);
        var replaced = entries.Count(entry => entry.Reason == "replaced");
        var command =
            FormatCommand(isCommon ? prefix : "", entries[^1].DeletedAt, isComplete ? entries[0].DeletedAt : null);
        var (note, option) = replaced > 0 ? ($", of which {replaced} were replaced", " --overwrite") : ("", "");
        return $"{loss}To restore {entries.Count} originals{note}, run this before {deadline}:\n{command}{option}";
    }

    private string FormatCommand(string selected, DateTimeOffset since, DateTimeOffset? until)
    {
        (string Name, string? Value)[] options =
        [
            (TrashOptions.Prefix.Name, selected == "" ? null : selected),
            (TrashOptions.Since.Name, TimeText.Format(since)),
            (TrashOptions.Until.Name, until is { } end ? TimeText.Format(end) : null), .. call.GetConnectionOptions(),
        ];
        var words = options.Where(each => each.Value is not null).Select(each => FormatOption(each.Name, each.Value!));
        return "  millrace originals trash restore " + string.Join(' ', words);
    }

    // As a separate word, a value that starts with - or @ would be read as an option or a response file.
    private static string FormatOption(string name, string value) =>
        name + (value is ['-' or '@', ..] ? '=' : ' ') + Quote(value);

    private static string Quote(string value) =>
        value.Length > 0 && value.All(each => char.IsAsciiLetterOrDigit(each) || each is '/' or '.' or ':' or '-')
            ? value
            : $"'{value.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    private async Task<List<TrashEntry>> ListAsync(Func<string, bool> isSelected)
    {
        using var timeout = new CancellationTokenSource(ListTimeout);
        try
        {
            return await call.Originals.Trash.ListAsync(new() { Since = _previous?.DeletedAt }, timeout.Token)
                .TakeWhile(entry => entry.Id != _previous?.Id)
                .Where(entry => isSelected(entry.Original.Path))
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
        MillraceException error when TrashOptions.IsUnsupported(error) => TrashOptions.NoTrash,
        MillraceException { StatusCode: HttpStatusCode.Forbidden } => "The API key cannot list the trash.",
        _ => $"The trash could not be listed: {exception.Message.TrimEnd('.')}.",
    };
}
