namespace Millrace.Imaging.Info;

/// <summary>
/// The colours that make up a picture, by median cut: pixels are divided at the middle of the channel in which they
/// differ most, until there are as many groups as colours are wanted. Pure.
/// </summary>
public static class Palette
{
    private const int Channels = 4;

    /// <summary>At most so many colours, with how many pixels are of each, the most frequent first.</summary>
    public static IReadOnlyList<Swatch> Of(PixelView pixels, int colorsMax)
    {
        var all = new InfoColor[pixels.Count];
        for (var i = 0; i < all.Length; i++)
        {
            // What cannot be seen is one colour.
            all[i] = pixels[i] is { A: > 0 } pixel ? pixel : default;
        }
        var groups = new List<Group> { Group.Of(all) };
        while (groups.Count < colorsMax)
        {
            var widest = groups.MaxBy(group => (long)group.Range * group.Pixels.Count)!;
            if (widest.Range == 0) break;
            groups.Remove(widest);
            groups.AddRange(widest.Divide());
        }
        return
        [
            .. groups.Select(group => group.ToSwatch())
                .GroupBy(swatch => swatch.Color, (color, same) => new Swatch(color, same.Sum(each => each.Pixels)))
                .OrderByDescending(swatch => swatch.Pixels),
        ];
    }

    private static byte Channel(InfoColor color, int channel) => channel switch
    {
        0 => color.R,
        1 => color.G,
        2 => color.B,
        _ => color.A,
    };

    /// <summary>Pixels that become one colour, unless they are divided.</summary>
    /// <param name="Pixels">At least one.</param>
    /// <param name="Widest">The channel in which they differ most.</param>
    /// <param name="Range">By how much.</param>
    private sealed record Group(ArraySegment<InfoColor> Pixels, int Widest, int Range)
    {
        public static Group Of(ArraySegment<InfoColor> pixels)
        {
            var (widest, range) = (0, 0);
            for (var channel = 0; channel < Channels; channel++)
            {
                var (least, most) = (byte.MaxValue, byte.MinValue);
                foreach (var pixel in pixels)
                {
                    var value = Channel(pixel, channel);
                    (least, most) = (Math.Min(least, value), Math.Max(most, value));
                }
                if (most - least > range) (widest, range) = (channel, most - least);
            }
            return new(pixels, widest, range);
        }

        // Equal pixels stay together: a border between two colours is none within one.
        public Group[] Divide()
        {
            Pixels.AsSpan().Sort((one, other) => Channel(one, Widest).CompareTo(Channel(other, Widest)));
            var border = Channel(Pixels[Pixels.Count / 2], Widest);
            var cut = Pixels.Count / 2;
            while (cut > 0 && Channel(Pixels[cut - 1], Widest) == border) cut--;
            while (cut == 0 || (cut < Pixels.Count && Channel(Pixels[cut], Widest) == Channel(Pixels[cut - 1], Widest)))
                cut++;
            return [Of(Pixels[..cut]), Of(Pixels[cut..])];
        }

        public Swatch ToSwatch()
        {
            var bytes = new byte[Pixels.Count * Channels];
            for (var i = 0; i < Pixels.Count; i++)
            {
                var (at, pixel) = (4 * i, Pixels[i]);
                (bytes[at], bytes[at + 1], bytes[at + 2], bytes[at + 3]) = (pixel.R, pixel.G, pixel.B, pixel.A);
            }
            return new(new PixelView(bytes, Pixels.Count, 1).Average(isOpaqueOnly: false)!.Value, Pixels.Count);
        }
    }
}

/// <summary>A colour of a picture.</summary>
/// <param name="Color">Average of its pixels.</param>
/// <param name="Pixels">How many are of it.</param>
public readonly record struct Swatch(InfoColor Color, int Pixels);
