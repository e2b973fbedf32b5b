using System.Globalization;
using Millrace.Imaging.Formats.Video;

namespace Millrace.Imaging.Info;

/// <summary>The metadata that is requested from the kernel.</summary>
/// <param name="Parts">The parts that require opening the image. The numeric values are part of the protocol.</param>
/// <param name="PaletteMax">The maximum number of palette colors, 2 to 256, or 0 for no palette.</param>
/// <param name="BlurhashX">The number of horizontal BlurHash components, 1 to 9, or 0 for no BlurHash.</param>
/// <param name="BlurhashY">The number of vertical BlurHash components, 1 to 9, or 0 for no BlurHash.</param>
/// <param name="Page">The zero-based page or frame to describe, up to <see cref="PageMax"/>.</param>
public readonly record struct InfoRequest(InfoParts Parts, int PaletteMax, int BlurhashX, int BlurhashY, int Page = 0)
{
    /// <summary>The highest page number that can be requested.</summary>
    public const int PageMax = 99_999;

    private const int Components = 9;
    private const int Colors = 256;

    /// <summary>The frame of a video to describe, or null for the default.</summary>
    public VideoStill? Still { get; init => field = value == VideoStill.Default ? null : value; }

    /// <summary>Whether the request requires decoding the pixels.</summary>
    public bool NeedsPixels => PaletteMax > 0 || BlurhashX > 0
        || (Parts & (InfoParts.Average | InfoParts.DominantColors | InfoParts.Thumbhash)) != 0;

    /// <summary>Parses the output of <see cref="ToString"/>. Returns null if the text is invalid.</summary>
    public static InfoRequest? Read(string text)
    {
        var numbers = new int[7];
        var parts = text.Split('-');
        if (parts.Length is not (4 or 5 or 7)) return null;
        for (var i = 0; i < parts.Length; i++)
        {
            if (!int.TryParse(parts[i], NumberStyles.None, CultureInfo.InvariantCulture, out numbers[i])) return null;
        }
        var requested = new InfoRequest((InfoParts)numbers[0], numbers[1], numbers[2], numbers[3], numbers[4])
        {
            Still = parts.Length == 7 ? new(numbers[5] / 100m, numbers[6] != 0) : null,
        };
        var isSound = requested is { PaletteMax: 0 or (>= 2 and <= Colors), Page: <= PageMax }
            and { BlurhashX: <= Components, BlurhashY: <= Components, Still: not { Second: > VideoStill.SecondMax } }
            && requested.BlurhashX == 0 == (requested.BlurhashY == 0);
        return isSound ? requested : null;
    }

    // Defaults are omitted, so that a new option changes no existing ETag.
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{(int)Parts}-{PaletteMax}-{BlurhashX}-{BlurhashY}")
        + (Page == 0 && Still is null ? "" : string.Create(CultureInfo.InvariantCulture, $"-{Page}"))
        + (Still is var (second, isKeyframe)
            ? string.Create(CultureInfo.InvariantCulture, $"-{second * 100:0}-{(isKeyframe ? 1 : 0)}")
            : "");
}
