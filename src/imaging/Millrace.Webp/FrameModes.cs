namespace Millrace.Webp;

/// <summary>The decisions for one macroblock.</summary>
/// <param name="Luma">The mode of the whole macroblock, or null if each subblock has its own.</param>
/// <param name="IsEmpty">Whether all coefficients are 0, so that no tokens are written.</param>
internal readonly record struct Macroblock(Mode? Luma, Mode Chroma, bool IsEmpty);

/// <summary>The decisions for all macroblocks, which the first partition of the frame contains.</summary>
internal sealed class FrameModes(int columns, int rows)
{
    public int Columns => columns;

    public Macroblock[] Macroblocks { get; } = new Macroblock[columns * rows];

    /// <summary>
    /// The mode of every luma subblock, with a border of <see cref="Mode.Dc"/> above and to the left. A macroblock that
    /// is predicted as a whole has its mode in every subblock.
    /// </summary>
    public Mode[] Subblocks { get; } = new Mode[((4 * columns) + 1) * ((4 * rows) + 1)];

    /// <summary>The distance between the rows of <see cref="Subblocks"/>.</summary>
    public int Stride { get; } = (4 * columns) + 1;

    /// <summary>Returns the index of a macroblock's first subblock.</summary>
    public int GetFirstSubblock(int column, int row) => (((4 * row) + 1) * Stride) + (4 * column) + 1;
}
