using Microsoft.AspNetCore.Components;
using Millrace.WebConsole.Originals;
using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Playground;

/// <summary>Shows a photo before and after the transform, and the result's size in each common format.</summary>
public sealed partial class Comparison
{
    private static readonly string[] Formats = ["jpeg", "webp", "avif", "png"];

    // Every conversion is metered, so the preview waits until the user stops typing.
    private static readonly TimeSpan TypingPause = TimeSpan.FromMilliseconds(300);

    private readonly Dictionary<string, ImageOutcome> _byFormat = [];
    private readonly List<BrowserImage?> _held = [];
    private TransformQuery? _converted;
    private ImageOutcome? _result;
    private int _run;
    private bool _isOutdated;
    private bool _isRunning;

    /// <summary>The photo. Its image must not change, so give the component a <c>@key</c>.</summary>
    [Parameter, EditorRequired] public Photo Photo { get; set; } = null!;

    [Parameter, EditorRequired] public TransformQuery Query { get; set; } = null!;

    /// <summary>Called with the new query when the user selects a format.</summary>
    [Parameter] public EventCallback<TransformQuery> OnChoose { get; set; }

    protected override async Task OnParametersSetAsync()
    {
        if (Query == _converted) return;
        var (run, isFirst) = (++_run, _converted is null);
        (_converted, _isOutdated, _isRunning) = (Query, true, Query.Parse().Refusal is null);
        _byFormat.Clear();
        if (!_isRunning) return;
        if (!isFirst) await Task.Delay(TypingPause, Time, Closing);
        if (await ConvertAsync(Query, run) is not { } result) return;
        List<BrowserImage?> previous = [.. _held.Where(image => image != result.Image)];
        _held.RemoveAll(previous.Contains);
        (_result, _isOutdated) = (result, false);
        StateHasChanged();
        await Images.ReleaseAsync(previous);
        if (result.Image is not null) await CompareFormatsAsync(result, run);
        if (run == _run) _isRunning = false;
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing) _ = Images.ReleaseAsync(_held);
        base.Dispose(disposing);
    }

    private static string FormatTime(BrowserImage image) =>
        image.Milliseconds is { } time ? Format.Duration(TimeSpan.FromMilliseconds(time)) : "–";

    private async Task CompareFormatsAsync(ImageOutcome result, int run)
    {
        foreach (var format in Formats)
        {
            var query = Query.WithFormat(format);
            var outcome = query == Query ? result : await ConvertAsync(query, run);
            if (outcome is null || run != _run) return;
            _byFormat[format] = outcome;
            StateHasChanged();
        }
    }

    // Returns null if the query has changed since the run started.
    private async Task<ImageOutcome?> ConvertAsync(TransformQuery query, int run)
    {
        if (run != _run) return null;
        var outcome = await Images.ConvertAsync(Photo.Image, query.ToEscapedText());
        _held.Add(outcome.Image);
        return run == _run ? outcome : null;
    }

    private string Compare(BrowserImage result) => (double)result.Bytes / Photo.Image.Bytes is var ratio && ratio < 1
        ? $"{Format.Percent(Math.Min(1 - ratio, 0.99), 0)} smaller"
        : $"{Format.Percent(ratio - 1, 0)} larger";

    private string GetFileName(BrowserImage result) =>
        $"{Path.GetFileNameWithoutExtension(Photo.Name)}.{result.FormatName.ToLowerInvariant()}";
}
