using System.Collections.Concurrent;
using Millrace.Client;
using Millrace.WebConsole.Api;
using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Originals;

/// <summary>Counts the originals that an action has changed, and names those that it has not. Thread-safe.</summary>
/// <param name="verb">The action, such as <c>move</c>.</param>
/// <param name="done">The start of the sentence about the changed originals, such as <c>Moved</c>.</param>
internal sealed class BatchOutcome(string verb, string done)
{
    public const string Gone = "It was moved or deleted in the meantime, or is an empty folder.";

    private readonly ConcurrentBag<(string Path, string Reason)> _skipped = [];
    private volatile ApiException? _failure;
    private int _changed;

    public int Changed => _changed;

    public bool IsComplete => _skipped.IsEmpty;

    public string DescribeChanged() => $"{done} {Format.Count(Changed, "original")}.";

    public static BatchOutcome From(RestoreResult result)
    {
        var outcome = new BatchOutcome("restore", "Restored");
        outcome.Add((int)result.Restored);
        foreach (var entry in result.Skipped) outcome.Skip(entry.Path ?? "older entries", ExplainRestore(entry.Code));
        return outcome;
    }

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

    private static string ExplainRestore(string code) => code switch
    {
        Trash.PathInUse => "Other images have these paths. To replace one, restore its entry in the trash.",
        "storage-limit-exceeded" => "The plan's storage limit is reached. Delete other originals first.",
        "trash-entry-evicted" => "The trash no longer has the files. They can only come from a backup.",
        _ => $"The error is {code}.",
    };

    private static string Explain(ApiException error) => error.Code switch
    {
        "original-not-found" => Gone,
        Trash.PathInUse => "The new name is in use. Rename or delete the other image.",
        _ => error.Message,
    };
}
