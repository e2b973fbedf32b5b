using System.Globalization;

namespace Millrace.Imaging.Info;

/// <summary>What a kernel is asked to tell of an image.</summary>
/// <param name="Parts">Those that it must open the image for; their numbers travel.</param>
/// <param name="PaletteMax">Most colours of a palette, 2 to 256; 0: none.</param>
/// <param name="BlurhashX">Components of a BlurHash across, 1 to 9; 0: none.</param>
/// <param name="BlurhashY">The same down.</param>
public readonly record struct InfoRequest(InfoParts Parts, int PaletteMax, int BlurhashX, int BlurhashY)
{
    private const int Components = 9;
    private const int Colors = 256;

    /// <summary>Whether pixels are needed for it.</summary>
    public bool NeedsPixels => PaletteMax > 0 || BlurhashX > 0
        || (Parts & (InfoParts.Average | InfoParts.DominantColors | InfoParts.Thumbhash)) != 0;

    /// <summary>Reads <see cref="ToString"/>; null: it is none.</summary>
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
