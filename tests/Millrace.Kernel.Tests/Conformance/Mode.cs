using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Conformance;

/// <summary>One encoding variant of a format, as input or output.</summary>
/// <param name="Format">The format name shown in the summary table.</param>
/// <param name="Name">The name of the variant.</param>
/// <param name="Encode">Encodes an image in this variant.</param>
internal sealed record Mode(string Format, string Name, Func<Raster, byte[]> Encode)
{
    /// <summary>Maximum mean difference per channel. The default of 1 allows only rounding errors.</summary>
    public double ErrorMax { get; init; } = 1;

    /// <summary>The limits for the mean, the worst region and the borders, from <see cref="ErrorMax"/>.</summary>
    public Tolerance Tolerance => this switch
    {
        { ErrorMax: <= 1 } => new(ErrorMax, 2 * ErrorMax, 2 * ErrorMax),
        // These modes are compared with the image before encoding, so the error includes the loss of the encoder.
        { Expected: not null, Format: "jpeg" or "webp" or "heic" or "jxl" } => new(ErrorMax, 48, 40),
        _ => Tolerance.Lossy with { Mean = ErrorMax },
    };

    /// <summary>The transform to apply. The default converts to PNG.</summary>
    public string Transform { get; init; } = "format=png";

    /// <summary>Decodes a file with ImageMagick. The default returns the first frame, auto-oriented.</summary>
    public Func<byte[], Raster> Decode { get; init; } = DecodeUpright;

    /// <summary>
    /// Returns the expected pixels, given the original image and the encoded file. If null, the decoded source file is
    /// expected.
    /// </summary>
    public Func<Raster, byte[], Raster>? Expected { get; init; }

    /// <summary>
    /// Expects the original pixels. Use this if ImageMagick decodes the variant incorrectly or not at all.
    /// </summary>
    public Mode ExpectOriginal() => this with { Expected = (picture, _) => picture };

    /// <summary>Encodes an image, and returns the file with the pixels that it is expected to decode to.</summary>
    public (byte[] File, Raster Pixels) CreateSource(Raster picture)
    {
        var file = Encode(picture);
        return (file, Expected?.Invoke(picture, file) ?? Decode(file));
    }

    private static Raster DecodeUpright(byte[] encoded)
    {
        using var image = Raster.Open(encoded);
        image.AutoOrient();
        return Raster.From(image);
    }
}
