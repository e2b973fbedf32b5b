using Millrace.Imaging.Transforms;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Operations;

/// <summary>Replaces the corners of every frame with a color, along antialiased elliptical arcs.</summary>
internal static class RoundedCorners
{
    public static void Apply(WorkingImage picture, Corners corners, Color outside)
    {
        var (width, height, density) = (picture.Width, picture.Height, picture.Plan!.Density);
        var coverage =
            CreateMask(width, height, GetRadius(corners.X, width, density), GetRadius(corners.Y, height, density));
        using var frame = Image.NewFromMemoryCopy<byte>(coverage, width, height, 1, Enums.BandFormat.Uchar);
        using var mask = frame.Replicate(1, picture.Frames);
        picture.Apply(image => Colors.PromoteForColor(image, outside));
        if (outside.Alpha < byte.MaxValue) picture.Apply(Colors.WithAlpha);
        picture.Apply(straight => Effects.WithPremultipliedAlpha(straight, image =>
        {
            var color = Colors.ToBandValues(outside, image.Bands);
            for (var band = 0; straight.HasAlpha() && band < color.Length - 1; band++)
                color[band] *= outside.Alpha / 255.0;
            using var plain = image.NewFromImage(color);
            return mask.Ifthenelse(image, plain, blend: true);
        }));
    }

    private static double GetRadius(Extent radius, int side, double density) => Math.Min(
        side / 2.0, radius.IsShare ? (double)side * radius.Value / Geometry.FullScale : radius.Value * density);

    private static byte[] CreateMask(int width, int height, double radiusX, double radiusY)
    {
        var mask = new byte[(long)width * height];
        Array.Fill(mask, byte.MaxValue);
        for (var y = 0; y + 0.5 <= radiusY; y++)
        {
            for (var x = 0; x + 0.5 <= radiusX; x++)
            {
                // The distance to the ellipse is its implicit function divided by the length of the gradient.
                var (u, v) = (1 - ((x + 0.5) / radiusX), 1 - ((y + 0.5) / radiusY));
                var reach = double.Hypot(u, v);
                var distance = reach == 0 ? -1 : (reach - 1) * reach / double.Hypot(u / radiusX, v / radiusY);
                if (distance <= -0.5) break;
                var (top, bottom, right) = ((long)y * width, (height - 1L - y) * width, width - 1 - x);
                mask[top + x] = mask[top + right] = mask[bottom + x] = mask[bottom + right] =
                    (byte)Math.Round(Math.Max(0, 0.5 - distance) * byte.MaxValue);
            }
        }

        return mask;
    }
}
