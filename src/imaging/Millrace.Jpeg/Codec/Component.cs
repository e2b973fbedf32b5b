namespace Millrace.Jpeg.Codec;

/// <summary>
/// A component of a frame, with the coefficients of the current MCU row. Most AC coefficients are zero, so DC
/// coefficients are stored separately and AC coefficients are read only if their bit is set in a mask.
/// </summary>
internal sealed class Component
{
    /// <summary>The number of coefficients in a block.</summary>
    public const int BlockSize = 64;

    /// <summary>The width and height of a block in samples.</summary>
    public const int BlockSide = 8;

    /// <param name="id">The component identifier used in the SOF and SOS segments.</param>
    /// <param name="across">The horizontal sampling factor, 1 to 4.</param>
    /// <param name="down">The vertical sampling factor, 1 to 4.</param>
    /// <param name="stepsNumber">The quantization table selector.</param>
    public Component(byte id, int across, int down, int stepsNumber) =>
        (Id, Across, Down, QuantizationSelector) = (id, across, down, stepsNumber);

    public byte Id { get; }

    public int Across { get; }

    public int Down { get; }

    public int QuantizationSelector { get; }

    /// <summary>The width in blocks, excluding padding blocks.</summary>
    public int Width { get; private set; }

    /// <summary>The height in blocks, excluding padding blocks.</summary>
    public int Height { get; private set; }

    /// <summary>The number of blocks per row in the arrays, padded to whole MCUs.</summary>
    public int Stride { get; private set; }

    /// <summary>The DC coefficient of each block.</summary>
    public short[] Dc { get; private set; } = [];

    /// <summary>
    /// The AC coefficients, 64 elements per block in zigzag order. The first element of each block is unused.
    /// </summary>
    public short[] Ac { get; private set; } = [];

    /// <summary>For each block, a bit mask of the nonzero coefficients in <see cref="Ac"/>.</summary>
    public ulong[] NonZero { get; private set; } = [];

    /// <summary>
    /// For each block, a bit mask of the coefficients whose values are needed. The decoder does not apply refinement
    /// scans to the other coefficients.
    /// </summary>
    public ulong[] RequiredMasks { get; private set; } = [];

    /// <summary>
    /// For each coefficient, the lowest bit position covered by the scans so far, or -1 if there is none.
    /// </summary>
    public int[] Precision { get; } = [.. Enumerable.Repeat(-1, BlockSize)];

    /// <summary>Computes the dimensions in blocks and allocates the arrays for one MCU row.</summary>
    public void Allocate(int width, int height, int acrossMax, int downMax)
    {
        Width = DivideRoundingUp(width * Across, BlockSide * acrossMax);
        Height = DivideRoundingUp(height * Down, BlockSide * downMax);
        Stride = DivideRoundingUp(width, BlockSide * acrossMax) * Across;
        Dc = new short[Stride * Down];
        Ac = new short[Stride * Down * BlockSize];
        NonZero = new ulong[Stride * Down];
        RequiredMasks = new ulong[Stride * Down];
        Array.Fill(RequiredMasks, ulong.MaxValue);
    }

    /// <summary>Returns the AC coefficients of a block in the current row.</summary>
    public Span<short> GetAc(int block) => Ac.AsSpan(block * BlockSize, BlockSize);

    /// <summary>Divides and rounds up.</summary>
    public static int DivideRoundingUp(int length, int by) => (length + by - 1) / by;
}
