using System.Globalization;

namespace Millrace.Imaging.Info;

/// <summary>The metadata that is requested from the kernel.</summary>
/// <param name="Parts">The parts that require opening the image. The numeric values are part of the protocol.</param>
/// <param name="PaletteMax">The maximum number of palette colors, 2 to 256, or 0 for no palette.</param>
/// <param name="BlurhashX">The number of horizontal BlurHash components, 1 to 9, or 0 for no BlurHash.</param>
/// <param name="BlurhashY">The number of vertical BlurHash components, 1 to 9, or 0 for no BlurHash.</param>
public readonly record struct InfoRequest(InfoParts Parts, int PaletteMax, int BlurhashX, int BlurhashY)
{
    private const int Components = 9;
    private const int Colors = 256;

    /// <summary>Whether the request requires decoding the pixels.</summary>
    public bool NeedsPixels => PaletteMax > 0 || BlurhashX > 0
        || (Parts & (InfoParts.Average | InfoParts.DominantColors | InfoParts.Thumbhash)) != 0;

    /// <summary>Parses the output of <see cref="ToString"/>. Returns null if the text is invalid.</summary>
    public static InfoRequest? Read(string text)
    {
        var numbers = new int[4];
        var parts = text.Split('-');
        if (parts.Length != numbers.Length) return null;
        for (var i = 0; i < numbers.Length; i++)
        {
            if (!int.TryParse(parts[i], NumberStyles.None, CultureInfo.InvariantCulture, out numbers[i])) return null;
        }
        var requested = new InfoRequest((InfoParts)numbers[0], numbers[1], numbers[2], numbers[3]);
        var isSound = requested is { PaletteMax: 0 or (>= 2 and <= Colors), BlurhashX: <= Components }
            && requested.BlurhashY <= Components && requested.BlurhashX == 0 == (requested.BlurhashY == 0);
        return isSound ? requested : null;
    }

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{(int)Parts}-{PaletteMax}-{BlurhashX}-{BlurhashY}");
}
