namespace Millrace.Imaging.Formats.Jxl;

/// <summary>The header of a frame of a JPEG XL animation (ISO/IEC 18181-1, annex F).</summary>
internal ref struct JxlFrameFields(JxlImageFields image)
{
    // The frame types that are only used by later frames.
    private const int LowFrequency = 1;
    private const int ReferenceOnly = 2;

    private const ulong UsesLowFrequencyFrame = 0x20;

    // The blend modes.
    private const int Replace = 0;
    private const int Blend = 2;
    private const int WeightedAdd = 3;
    private const int Multiply = 4;

    private long _type;
    private bool _isModular;
    private bool _isPartial;
    private long _width = image.Width;
    private long _height = image.Height;
    private long _reduction = 1;
    private long _groupSide = 256;
    private long _passes = 1;
    private long _duration;

    public bool IsLast { get; private set; }

    /// <summary>Whether a viewer shows the frame. Other frames are layers of the next one that it shows.</summary>
    public readonly bool IsShown => IsLast || _duration > 0;

    private readonly bool IsLayer => _type is not (LowFrequency or ReferenceOnly);

    /// <summary>Returns the number of entries in the frame's table of contents.</summary>
    public readonly double CountSections()
    {
        var groups = CountGroups(_groupSide);
        return groups * _passes == 1 ? 1 : 2 + CountGroups(8 * _groupSide) + (groups * _passes);
    }

    public void Read(ref JxlBitReader bits)
    {
        // A frame with all defaults is the last one.
        IsLast = bits.ReadFlag();
        if (IsLast) return;
        _type = bits.ReadBits(2);
        _isModular = bits.ReadFlag();
        ReadSampling(ref bits);
        if (_type != ReferenceOnly) ReadPasses(ref bits);
        if (_type == LowFrequency) _reduction <<= 3 * (1 + (int)bits.ReadBits(2));
        else if (bits.ReadFlag()) ReadArea(ref bits);
        var replacesCanvas = IsLayer && ReadLayer(ref bits);
        SkipSaving(ref bits, replacesCanvas);
        bits.SkipName();
        if (!bits.ReadFlag()) SkipFilters(ref bits);
        bits.SkipExtensions();
    }

    private readonly double CountGroups(double side) =>
        Math.Ceiling(_width / (side * _reduction)) * Math.Ceiling(_height / (side * _reduction));

    private void ReadSampling(ref JxlBitReader bits)
    {
        var hasOwnSampling = (bits.ReadLongNumber() & UsesLowFrequencyFrame) == 0;
        var isYCbCr = !image.IsXyb && bits.ReadFlag();
        if (hasOwnSampling)
        {
            if (isYCbCr) bits.Skip(6);
            _reduction = 1 << (int)bits.ReadBits(2);
            bits.Skip(2 * image.ExtraChannels);
        }
        if (_isModular) _groupSide = 128 << (int)bits.ReadBits(2);
        // The scales of two quantization matrices.
        else if (image.IsXyb) bits.Skip(6);
    }

    private void ReadPasses(ref JxlBitReader bits)
    {
        _passes = bits.ReadNumber((1, 0), (2, 0), (3, 0), (4, 3));
        if (_passes == 1) return;
        // The shift of each pass but the last, and the factor and the last pass of each reduced size.
        var sizes = bits.ReadNumber((0, 0), (1, 0), (2, 0), (3, 1));
        bits.Skip(2 * (_passes - 1 + sizes));
        for (var i = 0; i < sizes; i++) bits.ReadNumber((0, 0), (1, 0), (2, 0), (0, 3));
    }

    private void ReadArea(ref JxlBitReader bits)
    {
        var left = _type == ReferenceOnly ? 0 : ToSigned(ReadLength(ref bits));
        var top = _type == ReferenceOnly ? 0 : ToSigned(ReadLength(ref bits));
        _width = ReadLength(ref bits);
        _height = ReadLength(ref bits);
        _isPartial = left > 0 || top > 0 || left + _width < image.Width || top + _height < image.Height;
    }

    private static long ReadLength(ref JxlBitReader bits) =>
        bits.ReadNumber((0, 8), (256, 11), (2304, 14), (18_688, 30));

    private static long ToSigned(long number) => (number >> 1) ^ -(number & 1);

    // Returns whether the frame replaces all colors of the canvas.
    private bool ReadLayer(ref JxlBitReader bits)
    {
        var mode = ReadBlendMode(ref bits);
        for (var i = 0; i < image.ExtraChannels; i++) ReadBlendMode(ref bits);
        _duration = bits.ReadNumber((0, 0), (1, 0), (0, 8), (0, 32));
        if (image.HasTimecodes) bits.Skip(32);
        IsLast = bits.ReadFlag();
        return mode == Replace && !_isPartial;
    }

    // The mode is followed by the alpha channel, a flag for clamping, and the frame to blend with.
    private readonly long ReadBlendMode(ref JxlBitReader bits)
    {
        var mode = bits.ReadNumber((0, 0), (1, 0), (2, 0), (3, 2));
        var usesAlpha = image.ExtraChannels > 0 && mode is Blend or WeightedAdd;
        if (usesAlpha) bits.ReadNumber((0, 0), (1, 0), (2, 0), (3, 3));
        if (usesAlpha || mode == Multiply) bits.Skip(1);
        if (mode != Replace || _isPartial) bits.Skip(2);
        return mode;
    }

    // The slot in which later frames find this one, and whether it is saved before its colors are converted.
    private readonly void SkipSaving(ref JxlBitReader bits, bool replacesCanvas)
    {
        if (IsLast || _type == LowFrequency) return;
        var isSaved = bits.ReadBits(2) != 0 || _duration == 0;
        if (_type == ReferenceOnly || (replacesCanvas && isSaved)) bits.Skip(1);
    }

    // Each set of custom weights follows its own flag.
    private readonly void SkipFilters(ref JxlBitReader bits)
    {
        var smooths = bits.ReadFlag();
        if (smooths && bits.ReadFlag()) bits.SkipHalves(6);
        var preservesEdges = bits.ReadBits(2) > 0;
        if (preservesEdges)
        {
            if (!_isModular && bits.ReadFlag()) bits.SkipHalves(8);
            if (bits.ReadFlag()) bits.SkipHalves(5);
            if (bits.ReadFlag()) bits.SkipHalves(_isModular ? 3 : 4);
            if (_isModular) bits.SkipHalves(1);
        }
        bits.SkipExtensions();
    }
}
