namespace Millrace.Jpeg.Codec;

/// <summary>One colour plane of a sequential frame.</summary>
/// <param name="id">As SOF and SOS name it.</param>
/// <param name="across">Blocks of an MCU from left to right.</param>
/// <param name="down">Blocks of an MCU from top to bottom.</param>
/// <param name="stepsNumber">Of its quantization table.</param>
internal sealed class SequentialComponent(byte id, int across, int down, int stepsNumber)
{
    public byte Id => id;

    public int Across => across;

    public int Down => down;

    public int StepsNumber => stepsNumber;

    /// <summary>By what each coefficient is multiplied, in the order of the zigzag.</summary>
    public ushort[] Steps { get; private set; } = [];

    /// <summary>For first coefficients.</summary>
    public HuffmanTable? Dc { get; private set; }

    /// <summary>For the others.</summary>
    public HuffmanTable? Ac { get; private set; }

    /// <summary>The same, with MCUs of one block.</summary>
    public SequentialComponent Alone() => new(id, 1, 1, stepsNumber);

    /// <summary>Notes the tables in force when its scan begins.</summary>
    public void Use(ushort[] steps, HuffmanTable dc, HuffmanTable ac) => (Steps, Dc, Ac) = (steps, dc, ac);
}
