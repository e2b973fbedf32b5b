using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Jpeg.Planes;
using Millrace.Kernel.Decode;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Operations;

/// <summary>Composites a watermark onto every frame.</summary>
internal static class WatermarkLayer
{
    // The shadow radius in multiples of sigma. Beyond this distance, the blur is invisible.
    private const double ShadowReach = 3;

    // The pixels by which interpolation and rounding can widen the visible part of a rotated watermark.
    private const int RotationReach = 8;

    private const double AspectSide = 1_000_000;
    private const long TilePixelsMax = 100_000_000;

    /// <summary>Decodes or renders the watermark in sRGB, with its final orientation, size and position.</summary>
    /// <param name="picture">The image that receives the watermark.</param>
    /// <param name="bytes">The encoded watermark image. Empty for a text watermark.</param>
    /// <param name="header">The header of the watermark image. Null for a text watermark.</param>
    /// <exception cref="VipsException">The image cannot be decoded or the text cannot be rendered.</exception>
    public static WatermarkOverlay Load(
        WorkingImage picture, Watermark watermark, byte[] bytes, ImageHeader? header, Centering centering)
    {
        if (header is null) return Place(picture, watermark, RenderText(picture, watermark), centering);
        if (header.Format.IsVector())
        {
            using var drawing = VectorRenderer.Open(bytes, header.Format, page: 0);
            return Place(picture, watermark, RenderVector(picture, watermark, drawing), centering);
        }
        using var source = SourceImage.Open(bytes, header, Transform.None, framesUsed: 1);
        var overlay = Place(picture, watermark, DecodeImage(picture, watermark, source), centering);
        source.Verify();
        return overlay;
    }

    public static void Apply(WorkingImage picture, WatermarkOverlay overlay, ColorPolicy color)
    {
        if (picture.Planes is not { IsGray: false }) picture.Apply(Colors.ToRgb);
        if (color == ColorPolicy.Keep) KeptProfile.Convert(picture, overlay.Content);
        var (mark, x, y) = (overlay.Content.Image, overlay.X, overlay.Y);
        if (picture.Planes is null) picture.ApplyToFrames(image => Compose(image, mark, x, y));
        else ImageRows.Read(mark, new PlaneBlender(picture.Planes, new(x, y, mark.Width, mark.Height)).AddRow);
    }

    private static WatermarkOverlay Place(
        WorkingImage picture, Watermark watermark, WorkingImage overlay, Centering centering)
    {
        overlay.Apply(Colors.ToRgb);
        overlay.Apply(Colors.WithAlpha);
        if (watermark.Rotate != 0) overlay.Apply(image => Rotate(image, watermark.Rotate));
        var (x, y) = GetPosition(picture, watermark, overlay, centering);
        var border = (int)Math.Ceiling((double)watermark.Shadow * ShadowReach);
        if (border > 0) overlay.Apply(image => AddShadow(image, (double)watermark.Shadow, border));
        if (watermark.OpacityPercent < 100)
            overlay.Apply(image => ApplyOpacity(image, (double)watermark.OpacityPercent / 100));
        if (watermark.Tiles is { } gaps)
        {
            overlay.Materialize();
            overlay.Apply(image => Tile(image, gaps, picture));
            (x, y, border) = (0, 0, 0);
        }

        if (watermark.Repeat != Axes.None)
        {
            overlay.Materialize();
            overlay.Apply(image => Repeat(image, watermark.Repeat, picture));
            (x, y) = (watermark.Repeat == Axes.Vertical ? x : border, watermark.Repeat == Axes.Horizontal ? y : border);
        }

        return ClipToImage(picture, overlay, x - border, y - border);
    }

    private static WorkingImage DecodeImage(WorkingImage picture, Watermark watermark, SourceImage source)
    {
        var (width, height) = GetSize(picture, watermark, source.Width, source.Height);
        var fitted = new Transform { Width = width, Height = height, Fit = Fit.Fill, Enlarge = true };
        return Scaler.Scale(source, fitted);
    }

    private static WorkingImage RenderText(WorkingImage picture, Watermark watermark)
    {
        var markup = watermark.Source[Watermark.Text.Length..];
        var box = GetTextBox(picture, watermark);
        var overlay = new WorkingImage(Fonts.Render(markup, box), frames: 1);
        var (width, height) = GetSize(picture, watermark, overlay.Width, overlay.Height);
        if (width > overlay.Width)
        {
            overlay.Apply(small => Fonts.Render(markup, box, Fonts.GetScale(small.Width, small.Height, width)));
            (width, height) = GetSize(picture, watermark, overlay.Width, overlay.Height);
        }
        overlay.Apply(image => Resampling.Resize(image, width, height));
        return overlay;
    }

    private static TextBox? GetTextBox(WorkingImage picture, Watermark watermark)
    {
        if (watermark.Wrap.Value == 0) return null;
        var width = WatermarkLayout.ToPixels(watermark.Wrap, picture.Width, density: 1);
        var align = watermark.Gravity.X switch
        {
            0 => Enums.Align.Low,
            Geometry.FullScale => Enums.Align.High,
            _ => Enums.Align.Centre,
        };
        return new(Math.Max(1, width), align);
    }

    private static WorkingImage RenderVector(WorkingImage picture, Watermark watermark, VectorRenderer source)
    {
        // If the watermark is scaled, only its aspect ratio matters. Magnify the declared size to keep its fractions.
        var isScaled = watermark.ScalePercent > 0 || watermark.Size is { Width.Value: > 0 } or { Height.Value: > 0 };
        var scale = isScaled ? AspectSide / Math.Max(source.Bounds.Width, source.Bounds.Height) : 1;
        var declared = VectorGeometry.GetWindow(source.Bounds, source.Bounds, scale, scale);
        var (width, height) = GetSize(picture, watermark, declared.FullWidth, declared.FullHeight);
        var window = GetVisibleWindow(picture, watermark, width, height);
        var overlay = new WorkingImage(source.Render(window), frames: 1);
        overlay.Apply(Colors.WithAlpha);
        overlay.Apply(image => image.Embed(window.Region.X, window.Region.Y, width, height));
        return overlay;
    }

    // A watermark with an explicit size can be much larger than the image.
    private static VectorWindow GetVisibleWindow(WorkingImage picture, Watermark watermark, int width, int height)
    {
        var isTiled = watermark.Tiles is not null || watermark.Repeat != Axes.None;
        if (isTiled && (long)width * height > TilePixelsMax)
        {
            throw new ImageDecodeException(
                ConversionFailure.OutputTooLarge,
                FormattableString.Invariant($"A tile would have more than {TilePixelsMax:N0} pixels. ")
                + "Request a smaller watermark.");
        }
        if (isTiled || watermark.Size is null) return VectorWindow.Whole(width, height);
        var visible = WatermarkLayout.GetVisibleRegion(
            watermark, (picture.Width, picture.Height), (width, height), picture.Plan?.Density ?? 1);
        // The shadow and the interpolation of a rotation both read pixels beyond the visible region.
        return new VectorWindow(width, height, visible).Inflate(
            (2 * (int)Math.Ceiling((double)watermark.Shadow * ShadowReach)) + RotationReach);
    }

    private static (int Width, int Height) GetSize(WorkingImage picture, Watermark watermark, int width, int height)
    {
        if (watermark.Size is { } size)
            return WatermarkLayout.GetScaledSize(size, picture.Width, picture.Height, width, height);
        var region = Geometry.GetWatermarkRegion(watermark, picture.Width, picture.Height, width, height);
        return (region.Width, region.Height);
    }

    private static (int X, int Y) GetPosition(
        WorkingImage picture, Watermark watermark, WorkingImage overlay, Centering centering)
    {
        if (watermark.Size is not null)
        {
            return WatermarkLayout.GetPosition(
                watermark.Gravity, (picture.Width, picture.Height), (overlay.Width, overlay.Height),
                picture.Plan?.Density ?? 1, centering);
        }
        var region = Geometry.GetWatermarkRegion(
            watermark with { ScalePercent = 0 }, picture.Width, picture.Height, overlay.Width, overlay.Height);
        return (region.X, region.Y);
    }

    // Clips the overlay before evaluating it, so that pixels outside the image are never computed.
    private static WatermarkOverlay ClipToImage(WorkingImage picture, WorkingImage overlay, int x, int y)
    {
        var (left, top) = (Math.Max(0, x), Math.Max(0, y));
        var width = Math.Min(x + overlay.Width, picture.Width) - left;
        var height = Math.Min(y + overlay.Height, picture.Height) - top;
        if ((width, height) != (overlay.Width, overlay.Height))
            overlay.Apply(image => image.ExtractArea(left - x, top - y, width, height));
        overlay.Materialize();
        return new WatermarkOverlay(overlay, left, top);
    }

    private static Image Rotate(Image image, int degrees) => Effects.WithPremultipliedAlpha(image, x =>
        degrees % 90 == 0 ? x.Rot((Enums.Angle)(degrees / 90)) : x.Rotate(degrees, background: [0, 0, 0, 0]));

    private static Image AddShadow(Image image, double sigma, int border)
    {
        using var wide = image.Embed(
            border, border, image.Width + (2 * border), image.Height + (2 * border), extend: Enums.Extend.Black);
        using var alpha = wide.ExtractBand(3);
        using var blurred = GaussianBlur.Apply(alpha, sigma);
        using var black = wide.NewFromImage(0, 0, 0);
        using var joined = black.Bandjoin(blurred);
        using var shadow = joined.Copy(interpretation: image.Interpretation);
        using var composed = shadow.Composite2(wide, Enums.BlendMode.Over);
        return Colors.ToBytes(composed);
    }

    private static Image ApplyOpacity(Image image, double opacity)
    {
        using var faded = image.Linear([1, 1, 1, opacity], [0, 0, 0, 0]);
        return Colors.ToBytes(faded);
    }

    // Centers one tile in the image. Each tile is surrounded by half of the gap on every side.
    private static Image Tile(Image image, WatermarkGaps gaps, WorkingImage picture)
    {
        var density = picture.Plan?.Density ?? 1;
        var gapX = WatermarkLayout.ToPixels(gaps.X, picture.Width, density);
        var gapY = WatermarkLayout.ToPixels(gaps.Y, picture.Height, density);
        var (width, height) = (image.Width + gapX, image.Height + gapY);
        var (across, down) = (GetOddTileCount(picture.Width, width), GetOddTileCount(picture.Height, height));
        using var tile = image.Embed(gapX / 2, gapY / 2, width, height, extend: Enums.Extend.Black);
        using var tiles = gaps.IsChessboard ? Alternate(tile, across, down) : tile.Replicate(across, down);
        return tiles.ExtractArea(
            ((across * width) - picture.Width) / 2, ((down * height) - picture.Height) / 2,
            picture.Width, picture.Height);
    }

    // Fills every second cell of a grid, including the central one.
    private static Image Alternate(Image tile, int across, int down)
    {
        var isCornerFilled = ((across / 2) + (down / 2)) % 2 == 0;
        using var diagonal = tile.Insert(tile, isCornerFilled ? tile.Width : -tile.Width, tile.Height, expand: true);
        return diagonal.Replicate((across + 1) / 2, (down + 1) / 2);
    }

    private static Image Repeat(Image image, Axes axes, WorkingImage picture)
    {
        var (columns, width) = axes == Axes.Vertical
            ? (1, image.Width)
            : WatermarkLayout.GetRepetition(picture.Width, image.Width);
        var (rows, height) = axes == Axes.Horizontal
            ? (1, image.Height)
            : WatermarkLayout.GetRepetition(picture.Height, image.Height);
        using var tile = image.Embed(0, 0, width, height, extend: Enums.Extend.Black);
        return tile.Replicate(columns, rows);
    }

    private static int GetOddTileCount(int side, int tile) => ((side + tile - 1) / tile) | 1;

    private static Image Compose(Image image, Image overlay, int x, int y)
    {
        using var composed = image.Composite2(overlay, Enums.BlendMode.Over, x: x, y: y);
        using var bytes = Colors.ToBytes(composed);
        return image.HasAlpha() ? bytes.Copy() : bytes.ExtractBand(0, n: 3);
    }
}

/// <summary>A watermark that is ready to be composited.</summary>
/// <param name="picture">The watermark with an alpha channel, clipped to the target image.</param>
/// <param name="x">The offset from the left edge of the target image.</param>
/// <param name="y">The offset from the top edge of the target image.</param>
internal sealed class WatermarkOverlay(WorkingImage picture, int x, int y) : IDisposable
{
    public WorkingImage Content => picture;

    public int X => x;

    public int Y => y;

    public void Dispose() => picture.Dispose();
}
