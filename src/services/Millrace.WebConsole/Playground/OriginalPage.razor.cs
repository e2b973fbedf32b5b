using System.Globalization;
using Microsoft.AspNetCore.Components;
using Millrace.Imaging.Transforms;
using Millrace.WebConsole.Api;
using Millrace.WebConsole.Originals;
using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Playground;

/// <summary>Shows one original, with its URL in the common sizes, shapes and formats.</summary>
public sealed partial class OriginalPage
{
    private static readonly string[] Widths = ["400 px", "800 px", "1600 px", "Full size"];
    private static readonly string[] Shapes = ["Whole", .. FocalPointView.Shapes.Keys];
    private static readonly string[] Formats = ["WebP", "AVIF", "JPEG", "PNG"];

    private Remote<OriginalDto> _original = null!;
    private string _width = Widths[1];
    private string _shape = Shapes[0];
    private string _format = Formats[0];

    [SupplyParameterFromQuery(Name = "path")] public string? Path { get; set; }

    private LibraryView Back => History.GetViewWith(Path ?? "");

    private string Name => OriginalPaths.GetName(Path ?? "");

    private TransformQuery GetQuery(OriginalDto original)
    {
        var width = _width == Widths[^1] ? null : _width.Split(' ')[0];
        var query = new TransformQuery("").With("width", width).With("format", _format.ToLowerInvariant());
        if (!FocalPointView.Shapes.TryGetValue(_shape, out var ratio)) return query;
        var widest = Math.Clamp(Math.Min(original.Width, original.Height * ratio), 1, Transform.SideMax);
        return query.With("width", width ?? widest.ToString("0", CultureInfo.InvariantCulture)).WithFrame(ratio);
    }

    private Photo ToPhoto(OriginalDto original) =>
        new(original.Source, Name, new(original.ContentType, original.Bytes, original.Width, original.Height));

    private async Task<OriginalDto> LoadAsync(CancellationToken token) => await Library.FindAsync(Path ?? "")
        ?? throw new ApiException(404, null, "There is no original at this path. It may have been renamed or deleted.");

    private Task ReloadAsync() => _original.ReloadAsync();

    private async Task RenameAsync(OriginalDto original)
    {
        if (await PromptAsync("Rename", OriginalsPage.MoveWarning, "Path", original.Path) is not { } path) return;
        if (await MoveAsync([(original.Path, path)], path) is [var move])
            Navigation.NavigateTo(OriginalPaths.GetPage(move.To.Path));
    }

    private async Task CopyAsync(OriginalDto original)
    {
        if (await PromptAsync("Duplicate", "Enter the path of the copy.", "Path", original.Path) is not { } path)
            return;
        await ReportAsync(async () =>
        {
            var copy = await Library.CopyAsync(original.Source, path);
            Navigation.NavigateTo(OriginalPaths.GetPage(copy.Path));
            return $"The copy was stored as {copy.Path}.";
        });
    }

    private async Task DeleteAsync(OriginalDto original)
    {
        if (await ConfirmAndDeleteAsync("Delete this original?", original.Path, [original.Path]))
            Navigation.NavigateTo(Back.Address);
    }

    private Task EraseAsync(OriginalDto original) =>
        ConfirmAndEraseAsync(original.Path, () => Navigation.NavigateTo(Back.Address));
}
