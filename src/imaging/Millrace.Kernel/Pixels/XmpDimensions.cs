using System.Globalization;
using System.Numerics;
using System.Text;
using System.Text.RegularExpressions;
using NetVips;

namespace Millrace.Kernel.Pixels;

/// <summary>
/// Updates the XMP properties that are measured in pixels: the dimensions, and the place of a photo sphere in its
/// panorama (GPano). A result that is turned, mirrored or padded is no longer a photo sphere.
/// </summary>
internal static partial class XmpDimensions
{
    private const string Field = "xmp-data";
    private const string Name = @"(?<name>GPano:\w+|exif:Pixel[XY]Dimension|tiff:Image(?:Width|Length))";

    public static void Update(WorkingImage picture)
    {
        if (!picture.Header.Contains(Field) || picture.Header.Get(Field) is not byte[] block) return;
        // Latin-1 preserves all bytes.
        var text = Encoding.Latin1.GetString(block);
        var (width, height) = (picture.Width, picture.Height);
        var scale = FindSphereScale(picture, text);
        var updated = Property().Replace(text, property => property.Groups["name"].Value switch
        {
            "exif:PixelXDimension" or "tiff:ImageWidth" => Set(property, width),
            "exif:PixelYDimension" or "tiff:ImageLength" => Set(property, height),
            _ => scale is { } factors ? UpdateSphere(property, picture, factors) : "",
        });
        picture.ApplyToHeader(
            image => image.Mutate(mutable => mutable.Set(GValue.BlobType, Field, Encoding.Latin1.GetBytes(updated))));
    }

    // Returns the size of a pixel of the panorama in the result, or null if the result is no photo sphere.
    private static Vector2? FindSphereScale(WorkingImage picture, string text)
    {
        var matrix = picture.FromFractions;
        if (matrix is not { M11: > 0, M12: 0, M21: 0, M22: > 0 }) return null;
        if (picture.Plan is { } plan && (plan.CropWidth, plan.CropHeight) != (picture.Width, picture.Height))
            return null;
        // Another program may have resized the source without updating the properties.
        var width = Find(text, "GPano:CroppedAreaImageWidthPixels") ?? picture.SourceSize.Width;
        var height = Find(text, "GPano:CroppedAreaImageHeightPixels") ?? picture.SourceSize.Height;
        return new(matrix.M11 / width, matrix.M22 / height);
    }

    private static string UpdateSphere(Match property, WorkingImage picture, Vector2 scale) =>
        property.Groups["name"].Value switch
        {
            "GPano:CroppedAreaImageWidthPixels" => Set(property, picture.Width),
            "GPano:CroppedAreaImageHeightPixels" => Set(property, picture.Height),
            "GPano:FullPanoWidthPixels" => Set(property, Read(property) * scale.X),
            "GPano:FullPanoHeightPixels" => Set(property, Read(property) * scale.Y),
            "GPano:CroppedAreaLeftPixels" => Set(property, (Read(property) * scale.X) - picture.FromSource.M31),
            "GPano:CroppedAreaTopPixels" => Set(property, (Read(property) * scale.Y) - picture.FromSource.M32),
            var name when name.StartsWith("GPano:LargestValidInteriorRect", StringComparison.Ordinal) => "",
            _ => property.Value,
        };

    private static float? Find(string text, string name) => Property().Matches(text)
        .Where(property => property.Groups["name"].Value == name).Select(Read).FirstOrDefault(value => value >= 1);

    private static float? Read(Match property) =>
        float.TryParse(property.Groups["value"].ValueSpan, CultureInfo.InvariantCulture, out var value) ? value : null;

    // A property without a valid number is removed.
    private static string Set(Match property, float? number)
    {
        if (number is null) return "";
        var value = property.Groups["value"];
        var at = value.Index - property.Index;
        var digits = ((long)Math.Round(number.Value)).ToString(CultureInfo.InvariantCulture);
        return property.Value.Remove(at, value.Length).Insert(at, digits);
    }

    [GeneratedRegex($"""<{Name}>(?<value>[^<]*)</[\w:]+>|\s{Name}\s*=\s*["'](?<value>[^"'<]*)["']""")]
    private static partial Regex Property();
}
