using System.Buffers.Binary;

namespace Millrace.Kernel.Tests.Samples;

/// <summary>Sets HEIC properties that the command-line encoder cannot write.</summary>
internal static class HeicFile
{
    /// <summary>Adds a rotation property. The angle is in 90-degree steps, counterclockwise.</summary>
    public static byte[] Rotated(byte[] heic, int quarters) => Replace(heic, "irot"u8, (byte)quarters);

    /// <summary>Adds a mirror property. Axis 0 swaps top and bottom, and axis 1 swaps left and right.</summary>
    public static byte[] Mirrored(byte[] heic, int axis) => Replace(heic, "imir"u8, (byte)axis);

    /// <summary>Changes the declared dimensions without changing the encoded image.</summary>
    public static byte[] WithDimensions(byte[] heic, int width, int height)
    {
        var changed = heic.ToArray();
        for (var rest = changed.AsSpan(); rest.IndexOf("ispe"u8) is >= 0 and var at;)
        {
            rest = rest[(at + 8)..];
            BinaryPrimitives.WriteInt32BigEndian(rest, width);
            BinaryPrimitives.WriteInt32BigEndian(rest[4..], height);
        }
        return changed;
    }

    // Overwrites the pixi (bit depth) property, which decoders do not need. An image with alpha has two such
    // properties.
    private static byte[] Replace(byte[] heic, ReadOnlySpan<byte> by, byte value)
    {
        var changed = heic.ToArray();
        var at = changed.AsSpan().IndexOf("pixi"u8);
        Assert.True(at > 0, "The encoder did not write a pixi property.");
        by.CopyTo(changed.AsSpan(at));
        changed[at + 4] = value;
        return changed;
    }
}
