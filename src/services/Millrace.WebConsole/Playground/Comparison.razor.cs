using Microsoft.AspNetCore.Components;
using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Playground;

/// <summary>Shows a photo before and after the transform, and the result's size in each common format.</summary>
public sealed partial class Comparison
{
    private static readonly string[] Formats = ["jpeg", "webp", "avif", "png"];
    private static readonly string[] Tools = ["Compare", "Crop", "Focus"];

    // The position in this list is the number of screen pixels per image pixel.
    private static readonly string[] Zooms = ["Fit", "1:1", "2:1"];

    // The results for the current query, by their canonical transform.
    private Dictionary<string, ScriptResponse<BrowserImage>> _outcomes = [];
    private TransformQuery? _converted;
    private BrowserImage? _before;
    private BrowserImage? _after;
    private string _tool = Tools[0];
    private string _zoom = Zooms[0];
    private int _run;
    private bool _isRunning;

    /// <summary>The photo. It must not change, so give the component a <c>@key</c>.</summary>
    [Parameter, EditorRequired] public Photo Photo { get; set; } = null!;

    [Parameter, EditorRequired] public TransformQuery Query { get; set; } = null!;

    /// <summary>Called with the new query when the user selects a format, a crop area or a focus point.</summary>
    [Parameter] public EventCallback<TransformQuery> OnChoose { get; set; }

    protected override Task OnParametersSetAsync() =>
        Query == _converted ? Task.CompletedTask : StartAsync(pauses: _converted is not null);

    private static string FormatTime(BrowserImage image) =>
        image.Milliseconds is { } time ? Format.Duration(TimeSpan.FromMilliseconds(time)) : "–";

    // The canonical transform omits gravity=center, which overrides an original's focal point.
    private static string GetKey(TransformQuery query) =>
        query.Parse().Value is { } parsed ? $"{parsed.Transform} {parsed.NamesPosition}" : "invalid";

    private ScriptResponse<BrowserImage>? Find(TransformQuery query) => _outcomes.GetValueOrDefault(GetKey(query));

    private async Task StartAsync(bool pauses)
    {
        var run = ++_run;
        (_converted, _isRunning) = (Query, Query.Parse().IsSuccess);
        if (!_isRunning) return;
        if (pauses) await Task.Delay(TypingPause, Time, Closing);
        if (run == _run) await LoadAsync(Query, run);
        if (run == _run) _isRunning = false;
    }

    private async Task LoadAsync(TransformQuery query, int run)
    {
        // The slider needs two images that line up, so "before" is the source with only the geometry applied.
        var before = query.Keep(ParameterGroup.Geometry).With("format", "png");
        List<TransformQuery> queries = Photo.IsInBrowser
            ? [query]
            : [query, before, .. Formats.Select(query.WithFormat)];
        _outcomes = _outcomes.Where(each => each.Value.Error is null)
            .IntersectBy(queries.Select(GetKey), each => each.Key).ToDictionary();
        foreach (var each in queries)
        {
            var outcome = Find(each) ?? await ConvertAsync(Photo, each);
            if (run != _run) return;
            _outcomes[GetKey(each)] = outcome;
            if (Find(query)!.Value is not { } after) return;
            (_before, _after) = (Find(before)?.Value, after);
            StateHasChanged();
        }
        ReleaseExcept(_outcomes.Values.SelectMany(each => new[] { each.Value?.Url, each.Value?.PreviewUrl }));
    }

    private string Compare(BrowserImage result) => (double)result.Bytes / Photo.Image.Bytes is var ratio && ratio < 1
        ? $"{Format.Percent(Math.Min(1 - ratio, 0.99), 0)} smaller"
        : $"{Format.Percent(ratio - 1, 0)} larger";

    private string GetFileName(BrowserImage result) =>
        $"{Path.GetFileNameWithoutExtension(Photo.Name)}.{Format.ImageFormat(result.Type).ToLowerInvariant()}";
}
