using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace Millrace.Webp;

/// <summary>
/// Chooses the modes of each macroblock, quantizes its residue and reconstructs it as a decoder would. Choices minimize
/// a score: 16 times the squared error, plus the estimated size times the segment's lambda.
/// </summary>
internal sealed class MacroblockEncoder(SamplePlane y, SamplePlane cb, SamplePlane cr, FrameModes frame)
{
    private const int ErrorShift = 4;

    // In quarters of a bit: a bias toward subblock prediction, and the least that a remaining subblock is likely to
    // cost.
    private const int SubblockBonus = 20;
    private const int SubblockCostMin = 6;

    // A candidate's mode is stored below its score, so that the minimum of several candidates includes the mode.
    private const int ModeBits = 4;
    private const int ModeMask = (1 << ModeBits) - 1;

    private readonly BlockGrid _luma = new(4, frame.Columns);
    private readonly BlockGrid _blue = new(2, frame.Columns);
    private readonly BlockGrid _red = new(2, frame.Columns);
    private readonly Vector128<byte>[] _whole = new Vector128<byte>[16];
    private readonly Square[] _coefficients = new Square[16];
    private readonly int[] _dc = new int[16];
    private readonly Levels[] _wholeLevels = new Levels[16];
    private readonly Levels[] _subblockLevels = new Levels[16];
    private readonly Levels[] _chromaLevels = new Levels[8];
    private Levels _y2Levels;
    private Predictions _predictions;

    /// <summary>Encodes a macroblock. Macroblocks must be encoded in row-major order.</summary>
    public void Encode(int column, int row, Segment segment, TokenRecorder tokens)
    {
        y.ReadLuma(column, row, _luma.Source);
        cb.ReadChroma(column, row, _blue.Source);
        cr.ReadChroma(column, row, _red.Source);
        _luma.Begin(column, row);
        _blue.Begin(column, row);
        _red.Begin(column, row);
        var luma = EncodeLuma(frame.GetFirstSubblock(column, row), segment);
        var chroma = Choose(
            _blue.MeasurePredictions() + _red.MeasurePredictions(), ModeCoding.ChromaCosts, segment.ModeLambda);
        EncodeChroma(_blue, chroma, segment.Chroma, _chromaLevels.AsSpan(0, 4));
        EncodeChroma(_red, chroma, segment.Chroma, _chromaLevels.AsSpan(4));
        _luma.End(column);
        _blue.End(column);
        _red.End(column);
        var isEmpty = luma is null
            ? tokens.AddMacroblock(column, [], _subblockLevels, _chromaLevels)
            : tokens.AddMacroblock(column, new(in _y2Levels), _wholeLevels, _chromaLevels);
        frame.Macroblocks[(row * frame.Columns) + column] = new(luma, chroma, isEmpty);
    }

    private static Mode Choose(Vector128<int> errors, Vector128<int> costs, int lambda) =>
        (Mode)(Blocks.Min(Rank(errors, costs, lambda, 0)) & ModeMask);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector128<int> Rank(Vector128<int> errors, Vector128<int> costs, int lambda, int firstMode) =>
        ((errors + ((costs * lambda) >> ErrorShift)) << ModeBits)
        | (Vector128<int>.Indices + Vector128.Create(firstMode));

    private Mode? EncodeLuma(int firstSubblock, Segment segment)
    {
        var mode = Choose(_luma.MeasurePredictions(), ModeCoding.LumaCosts, segment.ModeLambda);
        var score = EncodeWhole(mode, segment);
        if (EncodeSubblocks(firstSubblock, segment, score + (SubblockBonus * segment.Lambda))) return null;
        for (var row = 0; row < 4; row++)
        {
            _whole.AsSpan(4 * row, 4).CopyTo(_luma.Decoded.AsSpan(BlockGrid.Place(0, row)));
            frame.Subblocks.AsSpan(firstSubblock + (row * frame.Stride), 4).Fill(mode);
        }
        return mode;
    }

    // Encodes the macroblock with one prediction, leaves its reconstruction in _whole, and returns its score.
    private int EncodeWhole(Mode mode, Segment segment)
    {
        var (sources, blocks, coefficients, dc, levels) = (_luma.Source, _whole, _coefficients, _dc, _wholeLevels);
        _luma.Predict(mode, blocks);
        var (cost, errors) = (ModeCoding.LumaCosts[(int)mode], Vector128<int>.Zero);
        for (var i = 0; i < blocks.Length; i++)
        {
            var transformed = Square.ForwardDct(sources[i], blocks[i]);
            dc[i] = transformed.A.ToScalar();
            coefficients[i] = segment.LumaAc.Quantize(transformed, ref levels[i]);
            cost += levels[i].EstimateCost();
        }
        segment.Y2.Quantize(Square.Load(dc).ForwardWht(), ref _y2Levels).InverseWht().CopyTo(dc);
        for (var i = 0; i < blocks.Length; i++)
        {
            var decoded = coefficients[i];
            decoded.A |= Vector128.CreateScalar(dc[i]);
            blocks[i] = decoded.Reconstruct(blocks[i]);
            errors += Blocks.SquaredErrors(sources[i], blocks[i]);
        }
        return (Vector128.Sum(errors) << ErrorShift) + ((cost + _y2Levels.EstimateCost()) * segment.Lambda);
    }

    // Encodes each subblock with its own prediction. Returns false as soon as the score reaches the limit.
    private bool EncodeSubblocks(int firstSubblock, Segment segment, int limit)
    {
        var (sources, decoded, modes, stride) = (_luma.Source, _luma.Decoded, frame.Subblocks, frame.Stride);
        var score = 0;
        for (var i = 0; i < sources.Length; i++)
        {
            if (score + ((sources.Length - i) * SubblockCostMin * segment.Lambda) >= limit) return false;
            var (place, at) = (BlockGrid.Place(i & 3, i >> 2), firstSubblock + ((i >> 2) * stride) + (i & 3));
            var costs = ModeCoding.GetSubblockCosts(modes[at - stride], modes[at - 1]);
            SubblockPredictor.Predict(decoded, place, ref _predictions);
            var mode = ChooseSubblockMode(sources[i], costs, segment.ModeLambda);
            var prediction = _predictions[mode];
            ref var levels = ref _subblockLevels[i];
            var block = segment.Luma.Quantize(Square.ForwardDct(sources[i], prediction), ref levels)
                .Reconstruct(prediction);
            (decoded[place], modes[at]) = (block, (Mode)mode);
            score += (Vector128.Sum(Blocks.SquaredErrors(sources[i], block)) << ErrorShift)
                + ((costs[mode] + levels.EstimateCost()) * segment.Lambda);
        }
        return score < limit;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private int ChooseSubblockMode(Vector128<byte> source, ReadOnlySpan<int> costs, int lambda)
    {
        ref var modes = ref _predictions;
        var first = Blocks.SumEach(
            Blocks.SquaredErrors(source, modes[0]), Blocks.SquaredErrors(source, modes[1]),
            Blocks.SquaredErrors(source, modes[2]), Blocks.SquaredErrors(source, modes[3]));
        var second = Blocks.SumEach(
            Blocks.SquaredErrors(source, modes[4]), Blocks.SquaredErrors(source, modes[5]),
            Blocks.SquaredErrors(source, modes[6]), Blocks.SquaredErrors(source, modes[7]));
        // The two unused elements repeat the last mode, and lose against it because their numbers are higher.
        var last = Blocks.SquaredErrors(source, modes[9]);
        var third = Blocks.SumEach(Blocks.SquaredErrors(source, modes[8]), last, last, last);
        var best = Vector128.Min(
            Rank(first, Vector128.Create(costs), lambda, 0), Rank(second, Vector128.Create(costs[4..]), lambda, 4));
        return Blocks.Min(Vector128.Min(best, Rank(third, Vector128.Create(costs[8..]), lambda, 8))) & ModeMask;
    }

    private void EncodeChroma(BlockGrid grid, Mode mode, Quantizer quantizer, Span<Levels> levels)
    {
        var predictions = _whole;
        grid.Predict(mode, predictions);
        for (var i = 0; i < levels.Length; i++)
        {
            var decoded = quantizer.Quantize(Square.ForwardDct(grid.Source[i], predictions[i]), ref levels[i]);
            grid.Decoded[BlockGrid.Place(i & 1, i >> 1)] = decoded.Reconstruct(predictions[i]);
        }
    }
}
