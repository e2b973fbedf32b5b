using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.KernelProtocol;
using Millrace.Imaging.Transforms;
using Millrace.Jpeg.Codec;
using Millrace.Kernel.Decode;
using Millrace.Kernel.Encode;
using Millrace.Kernel.Operations;
using Millrace.Kernel.Pixels;
using Millrace.Kernel.Svg;
using Millrace.Kernel.Video;
using Millrace.Webp;
using NetVips;

namespace Millrace.Kernel.Conversion;

/// <summary>
/// Loads libraries and assemblies before the sandbox blocks file access. A native kernel only has to run each codec.
/// The .NET runtime loads assemblies on first use, so a managed kernel runs every code path.
/// </summary>
internal static class WarmUp
{
    private const int Side = 40;

    private static ReadOnlySpan<byte> Notice =>
        """
        <r:RDF xmlns:r="http://www.w3.org/1999/02/22-rdf-syntax-ns#" xmlns:d="http://purl.org/dc/elements/1.1/">
        <r:Description d:rights="©"/></r:RDF>
        """u8;

    private static readonly string[] Transforms =
    [
        "", "width=20", "width=20&height=30&fit=cover&gravity=smart&sharpen=1", "trim=10",
        "crop=20,20&width=10&rotate=90&flip=vertical",
        "width=10&height=20&fit=contain&background=102030&blur=1&grayscale=true&padding=2",
        "pixelate=4&watermark=upload&watermark-opacity=50&metadata=copyright", "color=keep&metadata=keep",
        "format=webp&metadata=keep", "rotate=30&padding=2&fill=blur&corners=5&hue=9&watermark2=upload",
    ];

    /// <summary>Runs the warm-up under the default limits, because the configured ones may reject its images.</summary>
    /// <param name="announce">Tells the worker which optional codec is being loaded.</param>
    /// <param name="loadsVideo">Whether to load FFmpeg, which takes longer than all other libraries together.</param>
    public static void Run(Action<OptionalCodec?> announce, bool loadsVideo)
    {
        var converter = new Converter(new ImageLimits { AllowVideo = true });
        Fonts.Load();
        ExternalCodecs.Load();
        var samples = ImageFormats.OutputFormats.Except([ImageFormat.Heic, ImageFormat.Jxl]).ToDictionary(
            format => format, CreateSample);
        foreach (var (format, sample) in samples) Decode(converter, format, sample);
        OptionalCodecs.Load(OptionalCodec.PdfInput, announce, ExternalCodecs.LoadPdf);
        LoadOptionalCodecs(converter, FormatSet.From(ImageFormats.OutputFormats), format => samples[format], announce);
        if (loadsVideo) OptionalCodecs.Load(OptionalCodec.VideoInput, announce, () => LoadVideo(converter));
        Convert(converter, SvgSamples.CreateCompressed(), [], "format=png");
        if (RuntimeFeature.IsDynamicCodeCompiled) LoadManagedCode(converter, samples);
        ConverterMemory.Release();
    }

    /// <summary>Loads only the codecs of some raster formats into a native kernel.</summary>
    public static void RunFor(FormatSet formats, Action<OptionalCodec?> announce)
    {
        var converter = new Converter(new ImageLimits());

        // Of the codecs in libvips, only those for AVIF open files when they are first used.
        if (formats.Contains(ImageFormat.Avif)) Decode(converter, ImageFormat.Avif, CreateSample(ImageFormat.Avif));
        LoadOptionalCodecs(converter, formats, CreateSample, announce);
    }

    private static void LoadManagedCode(Converter converter, Dictionary<ImageFormat, byte[]> samples)
    {
        var mark = samples[ImageFormat.Png];
        foreach (var text in samples.Keys.Select(format => "width=20&format=" + format.Name()).Concat(Transforms))
        {
            Convert(converter, samples[ImageFormat.Jpeg], mark, text);
        }
        if (CopyrightNotices.Read([], Notice, []).Xmp is null)
            throw new InvalidOperationException("Warm-up failed: the sample XMP copyright notice was not recognized.");
        Execute(converter, ConversionRequest.CreateInspection(mark, ImageInspector.FullRequest));
        Convert(converter, SvgSamples.CreateCompressed(), mark, "format=svg");
        ConvertInvalid(converter, SvgSamples.CreateDamaged());
        LoadReferences();
        ConvertInvalid(converter, []);
        ConvertInvalid(converter, "plain text"u8.ToArray());
    }

    private static void LoadOptionalCodecs(
        Converter converter, FormatSet formats, Func<ImageFormat, byte[]> getSample, Action<OptionalCodec?> announce)
    {
        LoadDecoder(OptionalCodec.HeicInput, HeifLibrary.Load, CodecSamples.Heic);
        LoadDecoder(OptionalCodec.JxlInput, JxlLibrary.Load, CodecSamples.Jxl);
        LoadEncoder(OptionalCodec.HeicOutput);
        LoadEncoder(OptionalCodec.JxlOutput);
        Accelerators.Load(getSample, Load);

        // Any result can become a PNG to keep its transparency, and TIFF uses the same library.
        void Load(OptionalCodec codec, Action loadAndTest)
        {
            if (codec == OptionalCodec.FastPng || formats.Contains(codec.Format))
                OptionalCodecs.Load(codec, announce, loadAndTest);
        }

        void LoadDecoder(OptionalCodec codec, Action load, byte[] sample) => Load(codec, () =>
        {
            load();
            Decode(converter, codec.Format, sample);
        });

        void LoadEncoder(OptionalCodec codec) => Load(codec, () =>
        {
            if (ExternalCodecs.CanWrite(codec.Format)) _ = CreateSample(codec.Format);
        });
    }

    private static void LoadVideo(Converter converter)
    {
        FFmpegLibrary.Load();
        if (VideoRequests.IsAvailable) Convert(converter, CodecSamples.Webm, [], "format=jpeg");
    }

    private static void Decode(Converter converter, ImageFormat format, byte[] sample)
    {
        if (ExternalCodecs.CanRead(format)) Convert(converter, sample, [], "width=20&format=jpeg");
        ConvertInvalid(converter, sample[..(sample.Length / 2)]);
    }

    private static void Convert(Converter converter, byte[] sample, byte[] mark, string text) =>
        Execute(converter, new ConversionRequest(sample, Parse(text), mark));

    private static void Execute(Converter converter, ConversionRequest request)
    {
        var text = OperationSerializer.Write(request);
        var outcome = converter.Convert(request);
        if (outcome.Failure is { } failure)
            throw new InvalidOperationException($"Warm-up '{text}' failed: {failure}: {outcome.Reason}");
    }

    // Error paths need warm-up too, because exception handling loads a large part of the runtime.
    private static void ConvertInvalid(Converter converter, byte[] bytes) =>
        _ = converter.Convert(new ConversionRequest(bytes, Parse("width=20")));

    // Loads all referenced assemblies for rare code paths that the warm-up does not cover.
    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "Runs only in untrimmed builds.")]
    private static void LoadReferences()
    {
        Assembly[] users =
        [
            typeof(WarmUp).Assembly, typeof(ConversionRequest).Assembly, typeof(Image).Assembly,
            typeof(JpegResizer).Assembly, typeof(WebpEncoder).Assembly, .. ExternalCodecs.Assemblies,
        ];
        foreach (var reference in users.SelectMany(user => user.GetReferencedAssemblies()))
        {
            Assembly.Load(reference);
        }
    }

    private static Transform Parse(string text) => TransformParser.Parse(text).Value?.Transform
        ?? throw new InvalidOperationException($"The warm-up transform '{text}' is invalid.");

    /// <summary>Encodes a small image of noise.</summary>
    public static byte[] CreateSample(ImageFormat format)
    {
        using var noise = Image.Gaussnoise(Side, Side, sigma: 40, mean: 128);
        using var rgb = noise.Bandjoin(noise, noise);
        using var typed = rgb.Copy(interpretation: Enums.Interpretation.Srgb);
        using var picture = new WorkingImage(typed.Cast(Enums.BandFormat.Uchar), frames: 1);
        return VipsEncoder.Encode(picture, Transform.None, format);
    }
}
