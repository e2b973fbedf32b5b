using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace Millrace.Kernel.FastPath;

/// <summary>Reads the rows of an 8-bit PNG and reverses their filters (ISO/IEC 15948, section 9).</summary>
/// <param name="rowBytes">The length of a row without its filter type.</param>
/// <param name="pixelBytes">3 or 4.</param>
internal sealed class PngRows(Stream inflated, int rowBytes, int pixelBytes)
{
    // Every buffer has room for reading and writing a whole vector at the last pixel.
    private const int Slack = 16;

    private readonly byte[] _filtered = new byte[rowBytes + Slack];
    private byte[] _row = new byte[rowBytes + Slack];
    private byte[] _above = new byte[rowBytes + Slack];

    internal interface IPredictor
    {
        static abstract Vector128<short> Predict(Vector128<short> left, Vector128<short> top, Vector128<short> corner);
    }

    /// <summary>Returns the next row, which is valid until the next call.</summary>
    /// <exception cref="InvalidDataException">The data is corrupt.</exception>
    /// <exception cref="EndOfStreamException">The data is truncated.</exception>
    public ReadOnlySpan<byte> Read()
    {
        (_row, _above) = (_above, _row);
        var filter = inflated.ReadByte();
        inflated.ReadExactly(filter == 0 ? _row : _filtered, 0, rowBytes);
        switch (filter)
        {
            case 0: break;
            case 1: Reverse<Left>(_filtered, _above, _row); break;
            case 2: AddAbove(_filtered, _above, _row); break;
            case 3: Reverse<Average>(_filtered, _above, _row); break;
            case 4: Reverse<Paeth>(_filtered, _above, _row); break;
            default: throw new InvalidDataException($"The PNG filter type {filter} is invalid.");
        }
        return _row.AsSpan(0, rowBytes);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector128<short> Load(byte[] bytes, int at) => Vector128.WidenLower(
        Vector128.CreateScalar(BinaryPrimitives.ReadUInt32LittleEndian(bytes.AsSpan(at, 4))).AsByte()).AsInt16();

    private void AddAbove(byte[] filtered, byte[] above, byte[] row)
    {
        for (var at = 0; at < rowBytes; at += Slack)
            (Vector128.Create(filtered, at) + Vector128.Create(above, at)).CopyTo(row, at);
    }

    // Each pixel depends on the previous one, so a vector holds the channels of one pixel. With three channels, the
    // fourth byte that is written is overwritten by the next pixel.
    private void Reverse<T>(byte[] filtered, byte[] above, byte[] row) where T : IPredictor
    {
        var (left, corner, step) = (Vector128<short>.Zero, Vector128<short>.Zero, pixelBytes);
        for (int at = 0, end = rowBytes; at < end; at += step)
        {
            var top = Load(above, at);
            // The high byte of each element stays 0, so adding bytes wraps around as PNG requires.
            var pixel = T.Predict(left, top, corner).AsByte() + Load(filtered, at).AsByte();
            (left, corner) = (pixel.AsInt16(), top);
            var packed =
                Vector128.Shuffle(pixel, Vector128.Create((byte)0, 2, 4, 6, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0));
            BinaryPrimitives.WriteUInt32LittleEndian(row.AsSpan(at, 4), packed.AsUInt32().ToScalar());
        }
    }

    internal readonly struct Zero : IPredictor
    {
        public static Vector128<short> Predict(Vector128<short> left, Vector128<short> top, Vector128<short> corner) =>
            default;
    }

    internal readonly struct Up : IPredictor
    {
        public static Vector128<short> Predict(Vector128<short> left, Vector128<short> top, Vector128<short> corner) =>
            top;
    }

    internal readonly struct Left : IPredictor
    {
        public static Vector128<short> Predict(Vector128<short> left, Vector128<short> top, Vector128<short> corner) =>
            left;
    }

    internal readonly struct Average : IPredictor
    {
        public static Vector128<short> Predict(Vector128<short> left, Vector128<short> top, Vector128<short> corner) =>
            (left + top) >> 1;
    }

    internal readonly struct Paeth : IPredictor
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public static Vector128<short> Predict(Vector128<short> left, Vector128<short> top, Vector128<short> corner)
        {
            // This equals the comparison of three distances in the standard, in fewer steps that depend on the left.
            var threshold = corner + corner + corner - top - left;
            var (low, high) = (Vector128.Min(left, top), Vector128.Max(left, top));
            var other = Vector128.ConditionalSelect(Vector128.GreaterThan(high, threshold), corner, low);
            return Vector128.ConditionalSelect(Vector128.GreaterThan(threshold, low), other, high);
        }
    }
}
