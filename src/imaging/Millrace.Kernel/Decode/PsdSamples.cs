namespace Millrace.Kernel.Decode;

/// <summary>A row of 8-bit or big-endian 16-bit samples, accessed as values from 0 to 1.</summary>
internal readonly ref struct PsdSamples(Span<byte> bytes, int sampleBytes)
{
    private readonly Span<byte> _bytes = bytes;

    /// <summary>Gets a sample, or sets it to the nearest value within the range.</summary>
    public float this[int index]
    {
        get => sampleBytes == 1
            ? _bytes[index] / (float)byte.MaxValue
            : ((_bytes[2 * index] << 8) | _bytes[(2 * index) + 1]) / (float)ushort.MaxValue;
        set
        {
            var sample = (int)((Math.Clamp(value, 0, 1) * (sampleBytes == 1 ? byte.MaxValue : ushort.MaxValue)) + 0.5f);
            if (sampleBytes == 1) _bytes[index] = (byte)sample;
            else (_bytes[2 * index], _bytes[(2 * index) + 1]) = ((byte)(sample >> 8), (byte)sample);
        }
    }
}
