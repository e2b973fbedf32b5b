using System.Globalization;
using Microsoft.AspNetCore.Components;
using Millrace.Imaging.Transforms;

namespace Millrace.WebConsole.Playground;

/// <summary>Sets the crop area or the focus point by dragging. Areas are X, Y, width and height as fractions.</summary>
public sealed partial class FrameEditor
{
    private TransformQuery? _previewed;
    private Outcome<BrowserImage>? _preview;

    [Parameter, EditorRequired] public Photo Photo { get; set; } = null!;

    [Parameter, EditorRequired] public TransformQuery Query { get; set; } = null!;

    [Parameter] public EventCallback<TransformQuery> QueryChanged { get; set; }

    [Parameter] public BrowserImage? Result { get; set; }

    [Parameter] public bool IsFocus { get; set; }

    private string Name => IsFocus ? "gravity" : "crop";

    private string Hint => !IsFocus ? "Drag to select an area, or to move it."
        : Query.Get("fit").StartsWith("cover", StringComparison.Ordinal) ? "Drag the point that must stay visible."
        : "The focus applies if you set a width and a height, and the fit is cover.";

    protected override async Task OnParametersSetAsync()
    {
        // The focus point refers to the cropped and rotated image.
        var query = Query.Keep(IsFocus ? ["page", "crop", "rotate", "flip"] : ["page"])
            .With("width", "1400").With("height", "1400").With("format", "webp").With("frames", "1");
        if (query == _previewed || query.Parse().Refusal is not null) return;
        _previewed = query;
        var preview = await ConvertAsync(Photo, query);
        if (query != _previewed) return;
        _preview = preview;
        ReleaseExcept(preview.Value?.PreviewUrl);
    }

    private static string ToText(double number) => number.ToString("0.#####", CultureInfo.InvariantCulture);

    private static string ToStyle(double[] area) => string.Concat(
        area.Zip(["left", "top", "width", "height"], (fraction, side) => $"{side}:{ToText(fraction * 100)}%;"));

    private static double[] Parse(string text) =>
    [
        .. text.Split(',').Select(part => double.TryParse(part, CultureInfo.InvariantCulture, out var number)
            && double.IsFinite(number) ? number : -1).Where(number => number >= 0),
    ];

    private double[] GetArea()
    {
        if (IsFocus)
        {
            return Parse(Query.Get(Name).Replace("%", "", StringComparison.Ordinal)) is [var x, var y]
                && !char.IsLetter(Query.Get(Name)[0]) ? [x / 100, y / 100, 0, 0] : [0.5, 0.5, 0, 0];
        }
        double width = Photo.Image.Width, height = Photo.Image.Height;
        return Query.Parse().Transform is { } transform
            && Geometry.GetCropRegion(transform, (int)width, (int)height) is { } crop
                ? [crop.X / width, crop.Y / height, crop.Width / width, crop.Height / height]
                : [0, 0, 1, 1];
    }

    private Task ApplyAsync(ChangeEventArgs change)
    {
        if (Parse($"{change.Value}") is not [var x, var y, var width, var height]) return Task.CompletedTask;
        var (across, down) = (Photo.Image.Width, Photo.Image.Height);
        return QueryChanged.InvokeAsync(Query.With(Name, IsFocus
            ? string.Create(CultureInfo.InvariantCulture, $"{x * 100:0}%,{y * 100:0}%")
            : string.Create(
                CultureInfo.InvariantCulture,
                $"{x * across:0},{y * down:0},{Math.Max(1, width * across):0},{Math.Max(1, height * down):0}")));
    }
}
