using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;

namespace Millrace.Imaging.Routes;

/// <summary>What is known about a conversion apart from its transform. Decoding can reveal more facts.</summary>
/// <param name="Source">The source image, with its <see cref="ImageHeader.Shape"/>.</param>
/// <param name="Format">The output format.</param>
public sealed record RouteFacts(ImageHeader Source, ImageFormat Format)
{
    /// <summary>The result of <see cref="ContentHeuristics.IsGraphic"/>.</summary>
    public bool IsGraphic { get; init; }

    /// <summary>Why the image was not scaled as planes, once that is known.</summary>
    public RouteReason Rejection { get; init; }

    /// <summary>The image to encode, or null before it exists.</summary>
    public ResultFacts? Result { get; init; }

    /// <summary>Whether the result is known to need a color profile.</summary>
    public bool KeepsProfile { get; init; }

    /// <summary>The number of frames that the output keeps.</summary>
    public int Frames { get; init; } = 1;

    /// <summary>Whether the library that decodes a WebP, AVIF or HEIC source to planes is available.</summary>
    public bool HasDecoder { get; init; } = true;

    /// <summary>Whether libaom is available.</summary>
    public bool HasAvifEncoder { get; init; } = true;

    /// <summary>Whether the installed libaom has the tuning for still images.</summary>
    public bool HasAvifTuning { get; init; } = true;

    /// <summary>The highest quality that the installed libaom encodes well.</summary>
    public int AvifQualityMax { get; init; } = 100;
}

/// <summary>The properties of an image that decide which encoder can write it.</summary>
/// <param name="Pixels">The number of pixels per frame.</param>
public sealed record ResultFacts(long Pixels)
{
    public bool HasAlpha { get; init; }

    /// <summary>Whether an animation is opaque, and most of it changes from frame to frame.</summary>
    public bool IsVideo { get; init; }

    /// <summary>Whether the image has more than 8 bits per channel, or PQ or HLG samples.</summary>
    public bool HasSpecialColors { get; init; }
}
