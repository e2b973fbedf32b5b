using System.Collections.Concurrent;
using Millrace.WebConsole.Api;
using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Originals;

/// <summary>Counts the originals that an action has changed, and names those that it has not. Thread-safe.</summary>
/// <param name="verb">The action, such as <c>move</c>.</param>
internal sealed class BatchOutcome(string verb)
{
    public const string Gone = "It was moved or deleted in the meantime, or is an empty folder.";

    private readonly ConcurrentBag<(string Path, string Reason)> _skipped = [];
    private volatile ApiException? _failure;
    private int _changed;

    public int Changed => _changed;

    public bool IsComplete => _skipped.IsEmpty;

    public void Add(int changed) => Interlocked.Add(ref _changed, changed);

    public void Skip(string path, string reason) => _skipped.Add((path, reason));

    /// <summary>Acts on one path. After a failure that would affect every path, the others are not attempted.</summary>
    public async Task AttemptAsync(string path, Func<Task> action)
    {
        if (_failure is { } earlier)
        {
            Skip(path, earlier.Message);
            return;
        }
        try
        {
            await action();
        }
        catch (ApiException error)
        {
            if (error.IsUnavailable || error.Status is 401 or 403 or 429) _failure = error;
            Skip(path, Explain(error));
        }
    }

    /// <summary>Names the paths that were skipped, with the reasons.</summary>
    public string DescribeSkipped() => string.Join(' ', _skipped
        .OrderBy(each => each.Path, StringComparer.Ordinal).GroupBy(each => each.Reason, each => each.Path)
        .Select(paths => $"Did not {verb} {Format.Abbreviate([.. paths])}. {paths.Key}"));

    private static string Explain(ApiException error) => error.Code switch
    {
        "original-not-found" => Gone,
        Trash.PathInUse => "The new name is in use. Rename or delete the other image.",
        _ => error.Message,
    };
}
