namespace Millrace.Jpeg.Codec;

/// <summary>
/// One colour plane of a frame, and the coefficients of the one row of MCUs that is worked on. Most are zero in most
/// blocks, so the first ones lie apart, and the others are looked at only where a bit says so.
/// </summary>
internal sealed class Component
{
    /// <summary>Coefficients of a block.</summary>
    public const int BlockSize = 64;

    /// <summary>Pixels on a side of a block.</summary>
    public const int BlockSide = 8;

    /// <param name="id">As SOF and SOS name it.</param>
    /// <param name="across">Blocks of an MCU from left to right, 1 to 4.</param>
    /// <param name="down">Blocks of an MCU from top to bottom, 1 to 4.</param>
    /// <param name="stepsNumber">Of its quantization table.</param>
    public Component(byte id, int across, int down, int stepsNumber) =>
        (Id, Across, Down, StepsNumber) = (id, across, down, stepsNumber);

    public byte Id { get; }

    public int Across { get; }

    public int Down { get; }

    public int StepsNumber { get; }

    /// <summary>Blocks that hold pixels, in a row.</summary>
    public int Width { get; private set; }

    /// <summary>Rows of blocks that hold pixels.</summary>
    public int Height { get; private set; }

    /// <summary>Blocks from one row to the next in the arrays: a whole number of MCUs.</summary>
    public int Stride { get; private set; }

    /// <summary>Of each block the first coefficient.</summary>
    public short[] Dc { get; private set; } = [];

    /// <summary>Of each block 64 in the order of the zigzag, the first of them not used.</summary>
    public short[] Ac { get; private set; } = [];

    /// <summary>Of each block, a bit for each coefficient of <see cref="Ac"/> that is not zero.</summary>
    public ulong[] NonZero { get; private set; } = [];

    /// <summary>A bit for each coefficient whose value is needed; the others are not refined.</summary>
    public ulong Wanted { get; set; } = ulong.MaxValue;

    /// <summary>Lowest bit that scans have told of each coefficient so far; none yet: -1.</summary>
    public int[] Precision { get; } = [.. Enumerable.Repeat(-1, BlockSize)];

    /// <summary>Makes room for a row of MCUs.</summary>
    public void Measure(int width, int height, int acrossMax, int downMax)
    {
        Width = Divided(width * Across, BlockSide * acrossMax);
        Height = Divided(height * Down, BlockSide * downMax);
        Stride = Divided(width, BlockSide * acrossMax) * Across;
        Dc = new short[Stride * Down];
        Ac = new short[Stride * Down * BlockSize];
        NonZero = new ulong[Stride * Down];
    }

    /// <summary>The coefficients of a block of the row but the first.</summary>
    public Span<short> AcOf(int block) => Ac.AsSpan(block * BlockSize, BlockSize);

    /// <summary>Rounded up.</summary>
    public static int Divided(int length, int by) => (length + by - 1) / by;
}
