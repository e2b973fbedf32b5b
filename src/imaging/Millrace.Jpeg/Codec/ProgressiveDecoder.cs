using System.Numerics;

namespace Millrace.Jpeg.Codec;

/// <summary>Decodes a progressive JPEG into planes, processing one MCU row of every scan at a time.</summary>
internal static class ProgressiveDecoder
{
    /// <inheritdoc cref="IPlanarFrame.Decode"/>
    public static bool Decode(ProgressiveFrame frame, ScaledComponent[] targets)
    {
        for (var i = 0; i < targets.Length; i++) frame.Components[i].RequiredMask = targets[i].Used;
        for (var row = 0; row < frame.McusDown; row++)
        {
            foreach (var scan in frame.Scans)
            {
                if (!scan.Decode(row)) return false;
            }
            for (var i = 0; i < targets.Length; i++) MoveRow(frame.Components[i], frame.McusAcross, targets[i]);
        }
        return frame.Scans.All(scan => scan.IsComplete());
    }

    private static void MoveRow(Component component, int mcus, ScaledComponent target)
    {
        BlockGroup group = default;
        for (var block = 0; block < component.Across * component.Down; block++)
        {
            var (y, x) = Math.DivRem(block, component.Across);
            for (var first = 0; first < mcus; first += BlockGroup.Mcus)
            {
                var start = (y * component.Stride) + (first * component.Across) + x;
                Gather(component, start, Math.Min(BlockGroup.Mcus, mcus - first), target.Used, ref group);
                target.Dequantize(ref group, first, x, y);
            }
        }
        // The AC array needs no clearing because a coefficient is read only if its mask bit is set.
        Array.Clear(component.Dc);
        Array.Clear(component.NonZero);
        target.Scaler.Advance();
    }

    private static void Gather(Component component, int block, int mcus, ulong used, ref BlockGroup group)
    {
        var (dc, ac, nonZero, step) = (component.Dc, component.Ac, component.NonZero, component.Across);
        for (var mcu = 0; mcu < mcus; mcu++, block += step)
        {
            group[mcu] = dc[block];
            for (var left = nonZero[block] & used; left != 0; left &= left - 1)
            {
                var number = BitOperations.TrailingZeroCount(left);
                group[(number * BlockGroup.Mcus) + mcu] = ac[(block * Component.BlockSize) + number];
            }
        }
    }
}
