namespace Millrace.Imaging.Formats.Video;

/// <summary>Reads the few facts about encoded frames that containers do not declare.</summary>
public static class VideoCodecs
{
    private const int UnitsCap = 32;
    private const int Slice = 1;
    private const int IdrSlice = 5;
    private const int IntraSlice = 2;

    /// <summary>
    /// Returns whether an H.264 keyframe only starts an intra refresh. The following frames then also depend on those
    /// since the previous keyframe.
    /// </summary>
    public static bool StartsRefresh(ReadOnlySpan<byte> keyframe)
    {
        var reader = new ByteReader(keyframe);
        var at = 0L;
        for (var count = 0; count < UnitsCap && reader.TryUInt32(at, out var length); count++, at += 4L + length)
        {
            var bits = new BitReader(reader.From(at + 4));
            if ((bits.ReadBits(8) & 0x1F) is not (Slice or IdrSlice)) continue;
            // The type of a slice follows its position.
            bits.ReadExpGolomb();
            return bits.ReadExpGolomb() % 5 != IntraSlice;
        }
        return false;
    }

    /// <summary>Decides by the container's tag. Without one, any deep stream can declare HDR in its frames.</summary>
    /// <param name="transfer">The code point of ITU-T H.273, or 0 if there is none.</param>
    /// <param name="avc">The configuration record of H.264, or an empty span. The other two are alike.</param>
    internal static bool MayBeHdr(
        long transfer, ReadOnlySpan<byte> avc, ReadOnlySpan<byte> hevc, ReadOnlySpan<byte> av1)
    {
        var isTagged = transfer is not (0 or 2);
        if (isTagged) return ColorDescription.FromCodePoints(primaries: 1, (int)transfer) is { IsHdr: true };
        var isDeepAvc = avc is [_, >= 110, ..];
        var isDeepHevc = hevc.Length > 17 && (hevc[17] & 7) > 0;
        var isDeepAv1 = av1.Length > 2 && (av1[2] & 0x40) > 0;
        return isDeepAvc || isDeepHevc || isDeepAv1;
    }
}
