using System.Globalization;
using Microsoft.AspNetCore.Components;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.WebConsole.Playground;

/// <summary>Sets the crop area or the focus point. Areas are X, Y, width and height as fractions.</summary>
public sealed partial class FrameEditor
{
    private const int AttemptsMax = 3;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);
    private static readonly string[] Ratios = ["Free", "1:1", "4:3", "3:2", "16:9", "4:5", "9:16"];
    private static readonly string[] Handles = ["n", "e", "s", "w", "ne", "se", "sw", "nw"];

    private string _ratio = Ratios[0];
    private TransformQuery? _previewed;
    private ScriptResponse<BrowserImage>? _preview;

    [Parameter, EditorRequired] public Photo Photo { get; set; } = null!;

    [Parameter, EditorRequired] public TransformQuery Query { get; set; } = null!;

    [Parameter] public EventCallback<TransformQuery> QueryChanged { get; set; }

    [Parameter] public BrowserImage? Result { get; set; }

    [Parameter] public bool IsFocus { get; set; }

    private string Name => IsFocus ? "gravity" : "crop";

    private string Hint => IsFocus
        ? "Click the point that must stay visible, or move it with the arrow keys."
        : "Drag the frame or its handles. Arrow keys move it; Shift resizes.";

    // The ratio of the crop area's sides as fractions of the photo's sides.
    private double? RelativeRatio => CropRatio * Photo.Image.Height / Photo.Image.Width;

    // The chosen ratio is that of the result, but the crop applies before the rotation.
    private double? CropRatio => Turn(ParseRatio(_ratio));

    private string FrameRatio => Query.HasFrame && Query.Parse().Value?.Transform is { } frame
        ? Ratios.FirstOrDefault(each => (frame.Width / ParseRatio(each)) - frame.Height is > -1 and < 1, "")
        : "";

    protected override async Task OnParametersSetAsync()
    {
        // The focus point refers to the cropped and rotated image.
        var query = Query.Keep(["page", "video-second", .. IsFocus ? ["crop", "rotate", "flip"] : (string[])[]])
            .With("width", "1400").With("height", "1400").With("format", "webp").With("frames", "1");
        if (query == _previewed || query.Parse().Error is not null) return;
        _previewed = query;
        await LoadAsync(query);
    }

    private static string ToText(double number) => number.ToString("0.#####", CultureInfo.InvariantCulture);

    private static double? ParseRatio(string text) =>
        Parse(text.Replace(':', ',')) is [var width, var height] ? width / height : null;

    private static string ToStyle(double[] area) => string.Concat(
        area.Zip(["left", "top", "width", "height"], (fraction, side) => $"{side}:{ToText(fraction * 100)}%;"));

    private static double[] Parse(string text) =>
    [
        .. text.Split(',').Select(part => double.TryParse(part, CultureInfo.InvariantCulture, out var number)
            && double.IsFinite(number) ? number : -1).Where(number => number >= 0),
    ];

    private async Task LoadAsync(TransformQuery query)
    {
        var preview = await ConvertAsync(Photo, query);
        for (var attempt = 1; preview.Error is not null && attempt < AttemptsMax; attempt++)
        {
            await Task.Delay(RetryDelay, Time, Closing);
            if (!ReferenceEquals(query, _previewed)) return;
            preview = await ConvertAsync(Photo, query);
        }
        if (!ReferenceEquals(query, _previewed)) return;
        _preview = preview;
        ReleaseExcept(preview.Value?.PreviewUrl);
    }

    private Task RetryAsync()
    {
        _preview = null;
        return LoadAsync(_previewed!);
    }

    // Returns the transform that the server applies, or null if the query is invalid.
    private Transform? Resolve(TransformQuery query)
    {
        var parsed = query.Parse().Value;
        if (parsed is not { Transform: var transform, NamesPosition: false }) return parsed?.Transform;
        if (Photo.Original is not { FocalPoint: { } point } original) return transform;
        var upright = new ImageHeader(ImageFormat.Png, original.Width, original.Height);
        return FocalPoint.FromFractions(point.X, point.Y).ApplyTo(transform, upright);
    }

    private double[] GetArea()
    {
        if (IsFocus)
        {
            var gravity = Resolve(Query.WithFrame())?.Gravity ?? Gravity.Center;
            return [(double)gravity.X / Geometry.FullScale, (double)gravity.Y / Geometry.FullScale, 0, 0];
        }
        double width = Photo.Image.Width, height = Photo.Image.Height;
        return Resolve(Query) is { } transform
            && Geometry.GetCropRegion(transform, (int)width, (int)height) is { } crop
                ? [crop.X / width, crop.Y / height, crop.Width / width, crop.Height / height]
                : [0, 0, 1, 1];
    }

    // The new area has, as far as the photo allows, the size of the current one.
    private Task ChooseRatioAsync(string text)
    {
        if (IsFocus) return QueryChanged.InvokeAsync(Query.WithFrame(ParseRatio(text)));
        _ratio = text;
        if (RelativeRatio is not { } ratio || GetArea() is not [var x, var y, var width, var height])
            return Task.CompletedTask;
        var across = Math.Min(Math.Sqrt(width * height * ratio), Math.Min(1, ratio));
        var center = FindCenter(x, y, width, height);
        return CropAsync(center.X - (across / 2), center.Y - (across / ratio / 2), across, across / ratio);
    }

    // An area without the focal point is one that the user has moved to another subject.
    private FocalPointDto FindCenter(double x, double y, double width, double height)
    {
        var center = new FocalPointDto(x + (width / 2), y + (height / 2));
        if (Photo.Original?.FocalPoint is not { } point) return center;
        var isInside = Math.Abs(point.X - center.X) <= width / 2 && Math.Abs(point.Y - center.Y) <= height / 2;
        return isInside ? point : center;
    }

    private Task ApplyAsync(string area)
    {
        if (Parse(area) is not [var x, var y, var width, var height]) return Task.CompletedTask;
        var point = FormattableString.Invariant($"{x * 100:0}%,{y * 100:0}%");
        return IsFocus
            ? QueryChanged.InvokeAsync(Query.WithFrame().Choose(Name, point))
            : CropAsync(x, y, width, height);
    }

    private Task CropAsync(double x, double y, double width, double height)
    {
        var (left, across) = ToPixels(x, width, Photo.Image.Width);
        var (top, down) = ToPixels(y, (across / CropRatio / Photo.Image.Height) ?? height, Photo.Image.Height);
        // A size of another shape, such as the one that the focus tool sets, would crop the area again.
        var query = Query.HasFrame ? Query.WithFrame(Turn((double)across / down)) : Query;
        return QueryChanged.InvokeAsync(query.Choose(Name, string.Join(',', left, top, across, down)));
    }

    private double? Turn(double? ratio) => Query.Parse().Value?.Transform.Rotate is 90 or 270 ? 1 / ratio : ratio;

    private static (int Start, int Length) ToPixels(double start, double length, int side)
    {
        var pixels = Math.Clamp((int)Math.Round(length * side), 1, side);
        return (Math.Clamp((int)Math.Round(start * side), 0, side - pixels), pixels);
    }
}
