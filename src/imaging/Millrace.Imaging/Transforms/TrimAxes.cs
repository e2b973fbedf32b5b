namespace Millrace.Imaging.Transforms;

/// <summary>The axes on which trimming removes the same amount from opposite edges.</summary>
[Flags]
public enum TrimAxes
{
    None = 0,

    /// <summary>The left and right edges.</summary>
    Horizontal = 1,

    /// <summary>The top and bottom edges.</summary>
    Vertical = 2,

    /// <summary>Both axes, independently of each other.</summary>
    Both = Horizontal | Vertical,
}
