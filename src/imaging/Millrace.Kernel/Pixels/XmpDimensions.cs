using System.Globalization;
using System.Numerics;
using System.Text;
using Millrace.Imaging.Formats.Xmp;
using NetVips;

namespace Millrace.Kernel.Pixels;

/// <summary>
/// Updates the XMP properties that are measured in pixels: the dimensions, and the place of a photo sphere in its
/// panorama (GPano). A result that is turned, mirrored or padded is no longer a photo sphere.
/// </summary>
internal static class XmpDimensions
{
    private const string Field = "xmp-data";

    public static void Update(WorkingImage picture)
    {
        if (!picture.Header.Contains(Field) || picture.Header.Get(Field) is not byte[] block) return;
        var scale = FindSphereScale(picture, block);
        var updated = new List<byte>(block.Length);
        var copied = 0;
        for (var scanner = new XmpScanner(block); scanner.MoveNext();)
        {
            var name = Encoding.Latin1.GetString(scanner.Name);
            if (scanner.Start < copied || !IsAffected(name, isSphere: scale is not null)) continue;
            var value = scanner.Value;
            if (Measure(name, Parse(block.AsSpan(value)), picture, scale) is { } number)
            {
                updated.AddRange(block.AsSpan(copied..value.Start));
                var digits = ((long)Math.Round(number)).ToString(CultureInfo.InvariantCulture);
                updated.AddRange(Encoding.ASCII.GetBytes(digits));
                copied = value.End.Value;
                continue;
            }
            updated.AddRange(block.AsSpan(copied..scanner.Start));
            copied = scanner.FindEnd();
        }
        byte[] packet = [.. updated, .. block.AsSpan(copied)];
        picture.ApplyToHeader(image => image.Mutate(mutable => mutable.Set(GValue.BlobType, Field, packet)));
    }

    private static bool IsAffected(string name, bool isSphere) =>
        name is "exif:PixelXDimension" or "exif:PixelYDimension" or "tiff:ImageWidth" or "tiff:ImageLength"
        || (name.StartsWith("GPano:", StringComparison.Ordinal) && (!isSphere || IsLength(name)));

    private static bool IsLength(string name) => name.EndsWith("Pixels", StringComparison.Ordinal)
        || name.StartsWith("GPano:LargestValidInteriorRect", StringComparison.Ordinal);

    // Returns the new value of a property, or null to remove it.
    private static float? Measure(string name, float? old, WorkingImage picture, Vector2? scale) => name switch
    {
        _ when old is null => null,
        "exif:PixelXDimension" or "tiff:ImageWidth" => picture.Width,
        "exif:PixelYDimension" or "tiff:ImageLength" => picture.Height,
        _ when scale is null => null,
        "GPano:CroppedAreaImageWidthPixels" => picture.Width,
        "GPano:CroppedAreaImageHeightPixels" => picture.Height,
        "GPano:FullPanoWidthPixels" => old * scale.Value.X,
        "GPano:FullPanoHeightPixels" => old * scale.Value.Y,
        "GPano:CroppedAreaLeftPixels" => (old * scale.Value.X) - picture.FromSource.M31,
        "GPano:CroppedAreaTopPixels" => (old * scale.Value.Y) - picture.FromSource.M32,
        _ => null,
    };

    // Returns the size of a pixel of the panorama in the result, or null if the result is no photo sphere.
    private static Vector2? FindSphereScale(WorkingImage picture, byte[] block)
    {
        var matrix = picture.FromFractions;
        if (matrix is not { M11: > 0, M12: 0, M21: 0, M22: > 0 }) return null;
        if (picture.Plan is { } plan && (plan.CropWidth, plan.CropHeight) != (picture.Width, picture.Height))
            return null;
        // Another program may have resized the source without updating the properties.
        var width = Find(block, "GPano:CroppedAreaImageWidthPixels"u8) ?? picture.SourceSize.Width;
        var height = Find(block, "GPano:CroppedAreaImageHeightPixels"u8) ?? picture.SourceSize.Height;
        return new(matrix.M11 / width, matrix.M22 / height);
    }

    private static float? Find(byte[] block, ReadOnlySpan<byte> name)
    {
        for (var scanner = new XmpScanner(block); scanner.MoveNext();)
        {
            if (scanner.Name.SequenceEqual(name) && Parse(block.AsSpan(scanner.Value)) is >= 1 and var value)
                return value;
        }
        return null;
    }

    private static float? Parse(ReadOnlySpan<byte> text) =>
        float.TryParse(text, CultureInfo.InvariantCulture, out var value) ? value : null;
}
