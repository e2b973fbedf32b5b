using System.Numerics;

namespace Millrace.Jpeg.Codec;

/// <summary>Decodes a progressive JPEG into planes, processing one MCU row of every scan at a time.</summary>
internal static class ProgressiveDecoder
{
    /// <inheritdoc cref="IPlanarFrame.Decode"/>
    public static bool Decode(ProgressiveFrame frame, ScaledComponent[] targets)
    {
        for (var row = 0; row < frame.McusDown; row++)
        {
            if (row == 0 || row == frame.McusDown - 1) SetRequiredMasks(frame, targets, row);
            foreach (var scan in frame.Scans)
            {
                if (!scan.Decode(row)) return false;
            }
            for (var i = 0; i < targets.Length; i++) MoveRow(frame.Components[i], frame.McusAcross, targets[i]);
        }
        return frame.Scans.All(scan => scan.IsComplete());
    }

    private static void SetRequiredMasks(ProgressiveFrame frame, ScaledComponent[] targets, int row)
    {
        foreach (var (component, target) in frame.Components.Zip(targets))
        {
            for (var y = 0; y < component.Down; y++)
            {
                var masks = component.RequiredMasks.AsSpan(y * component.Stride, component.Stride);
                masks.Fill((row * component.Down) + y == target.Padding.Row ? ulong.MaxValue : target.Used);
                if (target.Padding.Column >= 0) masks[target.Padding.Column] = ulong.MaxValue;
            }
        }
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
                Gather(component, start, Math.Min(BlockGroup.Mcus, mcus - first), ref group);
                target.Dequantize(ref group, first, x, y);
            }
        }
        // The AC array needs no clearing because a coefficient is read only if its mask bit is set.
        Array.Clear(component.Dc);
        Array.Clear(component.NonZero);
        target.Advance();
    }

    private static void Gather(Component component, int block, int mcus, ref BlockGroup group)
    {
        var (dc, ac, nonZero, step) = (component.Dc, component.Ac, component.NonZero, component.Across);
        var required = component.RequiredMasks;
        for (var mcu = 0; mcu < mcus; mcu++, block += step)
        {
            group[mcu] = dc[block];
            for (var left = nonZero[block] & required[block]; left != 0; left &= left - 1)
            {
                var number = BitOperations.TrailingZeroCount(left);
                group[(number * BlockGroup.Mcus) + mcu] = ac[(block * Component.BlockSize) + number];
            }
        }
    }
}
