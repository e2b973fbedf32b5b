using System.Text;
using Millrace.Billing.Plans;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Heif;
using Millrace.Imaging.Formats.Jpeg;
using Millrace.Imaging.Formats.Png;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.Formats.Tiff;
using Millrace.Imaging.Formats.Webp;
using Millrace.Imaging.Hdr;
using Millrace.Imaging.Info;
using Millrace.Imaging.Privacy;
using Millrace.Imaging.Transforms;
using Millrace.Jpeg.Codec;
using Millrace.Urls;
using Millrace.Urls.Cloudflare;
using Millrace.Urls.ImageSharp;
using Millrace.Urls.Imgix;
using Millrace.Urls.Imgproxy;
using Millrace.Urls.Mounting;
using Millrace.Urls.Signing;
using Millrace.Urls.Thumbor;

namespace Millrace.Fuzz;

/// <summary>
/// The fuzz targets, one for each parser of untrusted input. A target throws if the parser throws or violates an
/// invariant.
/// </summary>
internal static class Targets
{
    /// <summary>The targets, keyed by their command-line names.</summary>
    public static IReadOnlyDictionary<string, Action<byte[]>> All { get; } = new Dictionary<string, Action<byte[]>>
    {
        ["cloudflare"] = bytes => DialectInvariants.Check(new CloudflareDialect(), Encoding.UTF8.GetString(bytes)),
        ["imagesharp"] = bytes => DialectInvariants.Check(new ImageSharpDialect(), Encoding.UTF8.GetString(bytes)),
        ["imgix"] = bytes => DialectInvariants.Check(new ImgixDialect(), Encoding.UTF8.GetString(bytes)),
        ["inspect"] = bytes => InspectionInvariants.Check(Encoding.UTF8.GetString(bytes)),
        ["jpeg"] = Jpeg,
        ["metadata"] = MetadataInvariants.Check,
        ["nextjs"] = bytes => ParseDialect("nextjs", bytes),
        ["pictureurl"] = ReadImageUrl,
        ["plans"] = ReadPlans,
        ["probe"] = Probe,
        ["svg"] = SvgInvariants.Check,
        ["thumbor"] = bytes => DialectInvariants.Check(new ThumborDialect(), Encoding.UTF8.GetString(bytes)),
        ["transform"] = Transform,
        ["video"] = VideoInvariants.Check,
    };

    // Created lazily, because instrumented code crashes if it runs before the fuzzer has set up the coverage memory.
    private static readonly Lazy<ImageUrlRules> Rules = new(() => new()
    {
        Presets = new Dictionary<string, string> { ["a"] = "w:300/pr:b:a", ["b"] = "width=200&fit=cover&height=100" },
        SourceKey = SourceKey.Parse(new string('a', 64)),
        BaseUrl = "https://example.com/",
        Replacements = [new SourceReplacement(new SourcePattern("local://*/"), "s3://${1}/")],
    });

    private static void Jpeg(byte[] bytes)
    {
        Resize(bytes);
        if (HeaderProbe.Read(bytes).Value is { PixelsPerFrame: < 1_000_000 } && RestartRepair.Apply(bytes) is { } less)
            Require(less.Length < bytes.Length, "the restart repair removed nothing");
        if (SequentialTranscoder.Rewrite(bytes) is not { } rewritten) return;
        var (before, after) = (HeaderProbe.Read(bytes).Value, HeaderProbe.Read(rewritten).Value);
        Require(before is { Progressive: true }, "a non-progressive JPEG was transcoded");
        Require(after == before! with { Progressive = false, Scans = 1 }, "transcoding changed the header");
        Require(SequentialTranscoder.Rewrite(rewritten) is null, "the transcoded JPEG was transcoded again");
        Resize(rewritten);
    }

    private static void Resize(byte[] bytes)
    {
        const int pixelsMax = 1_000_000;
        if (HeaderProbe.Read(bytes).Value is not { PixelsPerFrame: < pixelsMax }) return;
        if (JpegResizer.Open(bytes) is not { } picture) return;
        var plan = Geometry.PlanScale(new Transform { Width = 9, Enlarge = true }, picture.Width, picture.Height);
        using var planes = picture.Resize(new(plan, (0, 0), Sampling: 2));
        if (planes is null) return;
        var resized = PlanesEncoder.Encode(planes, quality: 80, optimised: true);
        Require(
            HeaderProbe.Read(resized).Value is { Width: 9, Progressive: false },
            "the output is not a sequential JPEG that is 9 pixels wide");
        Require(JpegResizer.Open(resized) is not null, "the resizer cannot read its own output");
    }

    private static void ReadImageUrl(byte[] bytes)
    {
        var target = Encoding.UTF8.GetString(bytes);
        var reading = ImageUrlReader.Read(target, Rules.Value);
        // IsSuccess throws if the result has neither a value nor an error.
        if (SignedPath.Read(target) is { } path) _ = InfoUrlReader.Read(path, Rules.Value).IsSuccess;
        if (reading.Value is not { } url) return;
        var text = url.Transform.ToString();
        var reparsed = TransformParser.Parse(text).Value?.Transform;
        Require(reparsed == url.Transform, $"'{text}' is not a valid API transform");
        var mended = SignedPath.Read(target, Rules.Value.PathPrefix)!.Value.Path;
        Require(SignedPath.Read("/s" + mended)?.Path == mended, "path normalization is not idempotent");
    }

    private static void ParseDialect(string name, byte[] bytes)
    {
        var signing = new SigningPolicy([], UrlSignature.BytesMax) { AllowsUnsigned = true };
        foreach (var baseUrl in (string[])["", "https://example.com/", "local:///"])
        {
            var result = UrlDialects.Find(name)!.Parse(
                Encoding.UTF8.GetString(bytes), signing, new() { BaseUrl = baseUrl });
            if (result is not ParsedImageUrl { Url: var url }) continue;
            Require(url.Source.Contains("://", StringComparison.Ordinal), "the source has no scheme");
            Require(!url.Source.Any(letter => letter < ' '), "the source has a control character");
            var text = url.Transform.ToString();
            var reparsed = TransformParser.Parse(text).Value?.Transform;
            Require(reparsed == url.Transform, $"'{text}' is not a valid API transform");
        }
    }

    private static void ReadPlans(byte[] bytes)
    {
        try
        {
            PlanFile.Parse(bytes, "plans.json");
        }
        catch (InvalidDataException exception)
        {
            Require(exception.Message.Contains("'plans.json'", StringComparison.Ordinal), "the error names no file");
        }
    }

    private static void ReadMetadata(byte[] bytes, ImageHeader? header)
    {
        LocationEraser.Erase([.. bytes]);
        MetadataEraser.Erase([.. bytes], MetadataPolicy.Strip);
        var notice =
            (header?.Format == ImageFormat.Png ? PngNotices.Read(bytes) : ExifCopyright.Read(bytes)).Write();
        Require(notice is null or { Length: < 65_000 }, "the copyright notice does not fit in a JPEG segment");
        Require(LossyWebp.Read(bytes) is not { Frame.IsEmpty: true }, "a WebP without a frame was accepted");
        Require(HdrProbe.ReadAppleStops(bytes) is null or <= 10, "the gain of an iPhone photo is out of range");
        Require(GainMapMetadata.Find(bytes) is not { Coding.Channels.Count: not 3 }, "a gain map lacks a channel");
        Require(HdrProbe.FindAppleGainMap(bytes) is [] or [0xFF, 0xD8, ..], "a gain map is not a JPEG");
        if (header is null) return;
        _ = HdrProbe.Detect(bytes, header.Format);
        _ = Truncation.IsCertain(bytes, header.Format);
        _ = EndMarker.IsMissing(bytes, header.Format);
        if (header.Format == ImageFormat.Jpeg) _ = MultiPictureIndex.HasSecondView(bytes);
        var merged = MetadataItems.CopyMissing(bytes, header.Format, bytes, header.Format);
        Require(merged.Value?.Length == bytes.Length, "a file lacks its own metadata");
        Require(!(BareImage.Extract(bytes, header.Format)?.Length > bytes.Length), "removing metadata added bytes");
    }

    private static void Probe(byte[] bytes)
    {
        var outcome = HeaderProbe.Read(bytes);
        ReadMetadata(bytes, outcome.Value);
        if (outcome.Value?.Format is ImageFormat.Heic or ImageFormat.Avif)
        {
            var repaired = HeifGeometry.Extract(HeifRepair.Apply(bytes))?.Bytes ?? bytes;
            Require(repaired.Length == bytes.Length, "a container repair changed the length");
            Require(AvifRange.Apply(bytes).Bytes.Length == bytes.Length, "a range correction changed the length");
            ReadTrack(bytes, outcome.Value.Frames);
        }
        if (outcome.Value is { } header)
        {
            Require(header.Width > 0 && header.Height > 0, "the width or height is less than 1");
            Require(header.Frames is > 0 and <= ImageHeader.FramesCap, "the frame count is out of range");
            Require(header.Scans is > 0 and <= ImageHeader.ScansCap, "the scan count is out of range");
            var shape = ShapeProbe.AddShape(header, bytes).Shape;
            Require(
                shape is null or { Width: > 0, Height: > 0, Orientation: > 0 and < 9 },
                "the shape is out of range");
            if (header.Format is ImageFormat.Avif or ImageFormat.Heic && HeifImage.Read(bytes, header) is { } image)
                Require(image.Tiles.Count % image.Columns == 0, "the tiles do not form a grid");
            ReadStrips(bytes, header);
        }
        else
        {
            Require(outcome.Error!.Reason.EndsWith('.'), "the error is not a sentence");
        }
    }

    private static void ReadStrips(byte[] bytes, ImageHeader header)
    {
        if (header.Format != ImageFormat.Tiff) return;
        var height = header.Height;
        var strips = TiffStrips.Read(bytes, height, samples: 3) ?? TiffStrips.Read(bytes, height, samples: 1);
        if (strips is null) return;
        Require((long)strips.Ranges.Count * strips.Rows >= height, "the strips do not cover the image");
        Require(strips.Ranges.All(strip => strip.End.Value <= bytes.Length), "a strip is outside the file");
    }

    private static void ReadTrack(byte[] bytes, int frames)
    {
        try
        {
            Require(frames == 1 || AvifTrack.Read(bytes, false, frames)?.Samples.Count == frames, "frames are missing");
        }
        catch (InvalidDataException)
        {
            // The kernel reports this as a damaged file.
        }
    }

    private static void Transform(byte[] bytes)
    {
        var parsing = TransformParser.Parse(Encoding.UTF8.GetString(bytes));
        Require(parsing.Value?.Transform is null != parsing.Error is null, "expected either a transform or an error");
        if (parsing.Value?.Transform is not { } transform) return;
        var text = transform.ToString();
        var again = TransformParser.Parse(text).Value?.Transform;
        Require(again == transform, $"'{text}' does not parse back to the same transform");
        Require(again?.ToString() == text, $"'{text}' is not in canonical form");
    }

    public static void Require(bool condition, string violation)
    {
        if (!condition) throw new InvalidOperationException($"Invariant violated: {violation}.");
    }
}
