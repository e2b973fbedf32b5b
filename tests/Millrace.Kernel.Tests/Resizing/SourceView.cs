using System.Numerics;

namespace Millrace.Kernel.Tests.Resizing;

/// <summary>A model of an image without pixels: its size, and the point of the source that each point shows.</summary>
internal sealed record SourceView(float Width, float Height, Func<float, float, Vector2> Locate)
{
    public SourceView Flip(bool horizontal, bool vertical) =>
        new(Width, Height, (x, y) => Locate(horizontal ? Width - x : x, vertical ? Height - y : y));

    /// <summary>Applies clockwise quarter turns.</summary>
    public SourceView Turn(int turns) =>
        turns == 0 ? this : new SourceView(Height, Width, (x, y) => Locate(y, Height - x)).Turn(turns - 1);

    public SourceView Orient(int exif) =>
        Turn(((int[])[0, 2, 1, 3])[(exif - 1) / 2]).Flip(exif is 2 or 4 or 5 or 7, vertical: false);

    /// <summary>Crops an area, which is moved inside the image if necessary.</summary>
    public SourceView Crop(float left, float top, float width, float height) => new(width, height, (x, y) =>
        Locate(x + Math.Max(0, Math.Min(left, Width - width)), y + Math.Max(0, Math.Min(top, Height - height))));

    /// <summary>Crops around a point, which is given in fractions of the image.</summary>
    public SourceView CropAround(float x, float y, float width, float height) =>
        Crop((x * Width) - (width / 2), (y * Height) - (height / 2), width, height);

    public SourceView ScaleToCover(float width, float height)
    {
        var scale = Math.Max(width / Width, height / Height);
        return new(Width * scale, Height * scale, (x, y) => Locate(x / scale, y / scale));
    }
}
