using Microsoft.AspNetCore.Components;
using Millrace.Core.Originals;
using Millrace.WebConsole.Originals;
using MudBlazor;

namespace Millrace.WebConsole.Playground;

/// <summary>Holds the photo and the transform that the panels work on, and keeps both in the page's address.</summary>
public sealed partial class PlaygroundPage
{
    private const string DefaultTransform = "width=800&format=webp";

    // The addresses to which this page has navigated, but which the browser has not reported yet. Applying one would
    // undo what the user has typed since.
    private readonly List<Address> _published = [];
    private TransformQuery _query = new(DefaultTransform);
    private Address? _address;
    private Photo? _photo;
    private LibraryView _view = new();
    private string? _error;
    private int _opening;
    private bool _isChoosing;
    private bool _isLoading;

    [SupplyParameterFromQuery(Name = "source")] public string? Source { get; set; }

    /// <summary>The name of a temporary upload.</summary>
    [SupplyParameterFromQuery(Name = "name")] public string? Name { get; set; }

    [SupplyParameterFromQuery(Name = "transform")] public string? Transform { get; set; }

    private bool IsPickerShown => _isChoosing || (_photo is null && !_isLoading);

    protected override async Task OnParametersSetAsync()
    {
        var address = new Address(Source, Name, Transform ?? DefaultTransform);
        if (address == _address) return;
        _address = address;
        if (_published.Remove(address)) return;
        _query = new(address.Transform);
        if (address.Source is { } source) await OpenAsync(source, address.Name);
        else if (_photo is { IsInBrowser: false }) _photo = null;
    }

    private async Task ChangeAsync(TransformQuery query)
    {
        _query = query;
        await Task.Delay(TypingPause, Time, Closing);
        if (ReferenceEquals(query, _query)) Publish();
    }

    // Each state becomes an entry in the browser's history.
    private void Publish()
    {
        var address = new Address(
            _photo is { IsInBrowser: false } ? _photo.Source : null,
            _photo is { IsTemporary: true } ? _photo.Name : null, _query.Text);
        if (address == (_published.LastOrDefault() ?? _address)) return;
        _published.Add(address);
        Navigation.NavigateTo(Navigation.GetUriWithQueryParameters("playground", new Dictionary<string, object?>
        {
            ["source"] = address.Source,
            ["name"] = address.Name,
            ["transform"] = address.Transform,
        }));
    }

    private async Task AskForSourceAsync()
    {
        const string Text = "Enter an image in one of your allowed sources, such as https://example.com/photo.jpg, "
            + "local:///photo.jpg or s3://bucket/photo.jpg.";
        if (await PromptAsync("Open", Text, "Source") is { Length: > 0 } source) await ChooseAsync(source, null);
    }

    private async Task OpenSampleAsync()
    {
        var (url, error) = await CallAsync<ScriptResponse<string>>("loadSample");
        if (url is null) _error = $"The sample could not be loaded. {error}";
        else await OpenFileAsync(url, "sample.jpg");
    }

    private async Task OpenFileAsync(string url, string name)
    {
        Hold(url);
        (_isLoading, _error) = (true, null);
        var (source, error) = Session.HasScope("jobs")
            ? await CallAsync<ScriptResponse<string>>("store", url)
            : new(url, null);
        if (source is null) (_isLoading, _error) = (false, $"{name} could not be uploaded. {error}");
        else await ChooseAsync(source, name);
    }

    private async Task ChooseAsync(string source, string? name)
    {
        var previous = _photo;
        await OpenAsync(source, name);
        if (previous is not null && previous.Source != _photo?.Source) _query = _query.WithoutPlaces();
        Publish();
    }

    private async Task OpenAsync(string source, string? name)
    {
        if (source == _photo?.Source && !_isChoosing && !_isLoading) return;
        name ??= OriginalPaths.GetName(
            source.StartsWith("http", StringComparison.Ordinal) ? source.Split('?')[0] : source);
        var opening = ++_opening;
        (_isLoading, _error) = (true, null);
        var (image, error) = await CallAsync<ScriptResponse<ImageFacts>>("describe", source);
        var original = await FindOriginalAsync(source, image);
        if (opening != _opening) return;
        _isLoading = false;
        if (image is null) _error = $"{name} could not be opened. {error}";
        else (_photo, _isChoosing) = (new(source, name, image) { Original = original }, false);
        ReleaseExcept(_photo?.Source);
    }

    // If the image could not be read, a second request would only repeat the error.
    private async Task<OriginalDto?> FindOriginalAsync(string source, ImageFacts? image)
    {
        if (image is null || OriginalPath.FromSource(source) is not { } path) return null;
        OriginalDto? original = null;
        await RunAsync(async () => original = await new Library(Session.Edge, Time, Closing).FindAsync(path));
        return original;
    }

    private async Task LoadUrlAsync((string? Source, string Transform) url)
    {
        _query = new(url.Transform);
        if (url.Source is not null) await OpenAsync(url.Source, null);
        else if (_photo is null) Snackbar.Add("The options are set. Drop a photo to see the result.", Severity.Info);
        Publish();
    }

    private sealed record Address(string? Source, string? Name, string Transform);
}
