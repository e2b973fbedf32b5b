using Millrace.Imaging.Formats.Heif;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Decode;

/// <summary>Applies the properties of an AVIF that the libvips loader ignores or applies incorrectly.</summary>
internal sealed class AvifNormalizer
{
    private static readonly Enums.Angle[] Counterclockwise =
        [Enums.Angle.D0, Enums.Angle.D270, Enums.Angle.D180, Enums.Angle.D90];

    private readonly HeifGeometry? _geometry;
    private readonly bool _isPremultiplied;
    private readonly bool _isLimitedGray;

    /// <param name="prefersThumbnail">Whether the embedded thumbnail, which has its own geometry, is requested.</param>
    public AvifNormalizer(byte[] bytes, bool prefersThumbnail)
    {
        (bytes, _isLimitedGray) = AvifRange.Apply(bytes);
        var extracted = prefersThumbnail && HeifItems.HasThumbnail(bytes) ? null : HeifGeometry.Extract(bytes);
        (_geometry, Bytes) = (extracted?.Geometry, extracted?.Bytes ?? bytes);
        _isPremultiplied = HeifItems.IsPremultiplied(bytes);
    }

    /// <summary>The bytes to pass to libvips.</summary>
    public byte[] Bytes { get; }

    /// <summary>Whether <see cref="Apply"/> reads the rows out of order.</summary>
    public bool NeedsRandomAccess => _geometry is { QuarterTurns: > 0 } or { Mirror: 0 };

    public void Apply(WorkingImage picture)
    {
        if (_isLimitedGray) picture.Apply(ExpandRange);
        if (_isPremultiplied && picture.Image.HasAlpha()) picture.Apply(Unpremultiply);
        if (_geometry is null) return;
        if (_geometry.Crop is var (x, y, width, height)) picture.Apply(image => image.ExtractArea(x, y, width, height));
        picture.Apply(image => image.Rot(Counterclockwise[_geometry.QuarterTurns]));
        if (_geometry.Mirror is { } axis)
            picture.Apply(image => image.Flip(axis == 0 ? Enums.Direction.Vertical : Enums.Direction.Horizontal));
    }

    // Black is 16 and white is 235, in the high byte of a deeper sample. Alpha always has the full range.
    private static Image ExpandRange(Image image)
    {
        var (unit, full) = image.Format == Enums.BandFormat.Uchar ? (1, byte.MaxValue) : (256, (int)ushort.MaxValue);
        var colors = image.HasAlpha() ? image.Bands - 1 : image.Bands;
        double[] factors =
            [.. Enumerable.Range(0, image.Bands).Select(band => band < colors ? full / (219.0 * unit) : 1)];
        using var expanded = image.Linear(
            factors, [.. factors.Select((factor, band) => band < colors ? 0.5 - (16 * unit * factor) : 0)]);
        return expanded.Cast(image.Format);
    }

    private static Image Unpremultiply(Image image)
    {
        using var straight = image.Unpremultiply();
        using var rounded = straight.Rint();
        return rounded.Cast(image.Format);
    }
}
