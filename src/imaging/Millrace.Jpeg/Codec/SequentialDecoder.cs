namespace Millrace.Jpeg.Codec;

/// <summary>Decodes the scan of a sequential JPEG, eight MCUs at a time.</summary>
internal sealed class SequentialDecoder
{
    private readonly UnstuffedScan _coded;
    private readonly McuBlock[] _blocks;
    private readonly McuBlock[][] _components;
    private readonly int[] _predicted;
    private readonly int _intervalMcus;
    private readonly bool _usesOnlyDc;
    private UnstuffedBitReader _bits;
    private int _interval = -1;
    private int _mcusLeft;
    private long _bitsEnd;

    private SequentialDecoder(SequentialFrame frame, UnstuffedScan coded, bool usesOnlyDc)
    {
        (_coded, _predicted, _usesOnlyDc) = (coded, new int[frame.Components.Length], usesOnlyDc);
        _intervalMcus = frame.RestartInterval == 0 ? int.MaxValue : frame.RestartInterval;
        var codes = frame.Components.Select(one => (one.Dc, one.Ac)).Distinct()
            .ToDictionary(tables => tables, tables => new CoefficientLookup(tables.Dc!, tables.Ac!));
        var skips = codes.ToDictionary(pair => pair.Key, pair => usesOnlyDc ? new SkipLookup(pair.Value) : null);
        _blocks =
        [
            .. frame.Components.SelectMany((one, index) => Enumerable.Range(0, one.Across * one.Down).Select(i =>
                new McuBlock(index, i % one.Across, i / one.Across, codes[(one.Dc, one.Ac)], skips[(one.Dc, one.Ac)]))),
        ];
        McuBlock.Link(_blocks);
        _components = [.. frame.Components.Select((_, i) => Array.FindAll(_blocks, block => block.Component == i))];
    }

    // True if only the padding bits of the restart interval remain.
    private bool IsAtEnd => _bitsEnd - _bits.BitPosition is >= 0 and < 8;

    /// <inheritdoc cref="IPlanarFrame.Decode"/>
    public static bool Decode(SequentialFrame frame, ScaledComponent[] targets)
    {
        using var coded = UnstuffedScan.Read(frame.ScanData.Span, frame.RestartInterval > 0);
        if (coded is null) return false;
        var scan = new SequentialDecoder(frame, coded, targets.All(target => target.Used == 1));
        var (across, down) = PlanarFrames.CountMcus(frame);
        for (var row = 0; row < down; row++)
        {
            if (!scan.DecodeRow(across, targets, isLast: row == down - 1)) return false;
        }
        return scan.IsAtEnd && scan._interval == coded.Ends.Count - 1;
    }

    private bool DecodeRow(int mcus, ScaledComponent[] targets, bool isLast)
    {
        for (var first = 0; first < mcus; first += BlockGroup.Mcus)
        {
            var isAtEdge = isLast || first + BlockGroup.Mcus >= mcus;
            if (isAtEdge) ClearGroups();
            if (!DecodeGroup(Math.Min(BlockGroup.Mcus, mcus - first), _usesOnlyDc && !isAtEdge)) return false;
            foreach (var block in _blocks)
            {
                targets[block.Component].Dequantize(
                    ref block.Group, first, block.X, block.Y);
            }
        }
        foreach (var target in targets) target.Advance();
        return true;
    }

    // Unused coefficients are normally left over from earlier blocks, but the blocks at the edges use all of them.
    private void ClearGroups()
    {
        foreach (var block in _blocks) block.Group = default;
    }

    private bool DecodeGroup(int mcus, bool skipsAc)
    {
        for (var mcu = 0; mcu < mcus;)
        {
            if (_mcusLeft == 0 && !Restart()) return false;
            var end = mcu + Math.Min(mcus - mcu, _mcusLeft);
            var isValid = skipsAc
                ? _blocks[0].ReadDcOfMcus(ref _bits, _coded.Bytes, mcu, end)
                : _blocks[0].ReadMcus(ref _bits, _coded.Bytes, mcu, end);
            if (!isValid || _bits.BitPosition > _bitsEnd || !SumDifferences(mcu, end)) return false;
            _mcusLeft -= end - mcu;
            mcu = end;
        }
        return true;
    }

    private bool SumDifferences(int first, int end)
    {
        var used = 0;
        for (var i = 0; i < _components.Length; i++)
        {
            var (blocks, dc) = (_components[i], _predicted[i]);
            for (var mcu = first; mcu < end; mcu++)
            {
                foreach (var block in blocks)
                {
                    ref var place = ref block.Group[mcu & (BlockGroup.Mcus - 1)];
                    place = (short)(dc += place);
                    used |= dc - short.MinValue;
                }
            }
            _predicted[i] = dc;
        }
        // Every sum must fit 16 bits.
        return (uint)used <= ushort.MaxValue;
    }

    private bool Restart()
    {
        if (!IsAtEnd || ++_interval == _coded.Ends.Count) return false;
        _bits = new UnstuffedBitReader((int)(_bitsEnd / 8));
        _bits.Fill(_coded.Bytes);
        (_bitsEnd, _mcusLeft) = (8L * _coded.Ends[_interval], _intervalMcus);
        Array.Clear(_predicted);
        return true;
    }
}
