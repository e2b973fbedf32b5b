namespace Millrace.Imaging.Transforms;

/// <summary>A selection of the two axes of an image.</summary>
[Flags]
public enum Axes
{
    None = 0,
    Horizontal = 1,
    Vertical = 2,
    Both = Horizontal | Vertical,
}
