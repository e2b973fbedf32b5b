namespace Millrace.Kernel.Decode;

/// <summary>An area in the coordinates of a Photoshop document. It can extend beyond the canvas.</summary>
internal readonly record struct PsdArea(int Left, int Top, int Width, int Height)
{
    // The largest dimension of a PSB.
    private const int SideMax = 300_000;

    public static PsdArea Read(PsdReader reader)
    {
        var (top, left) = (reader.ReadInt32(), reader.ReadInt32());
        var (height, width) = ((long)reader.ReadInt32() - top, (long)reader.ReadInt32() - left);
        if (Math.Max(width, height) > SideMax || Math.Max(Math.Abs((long)left), Math.Abs((long)top)) > int.MaxValue / 2)
            throw ImageDecodeException.Damaged("PSD");
        return width > 0 && height > 0 ? new(left, top, (int)width, (int)height) : default;
    }

    public long Pixels => (long)Width * Height;

    public bool HasRow(int y) => y >= Top && y < Top + Height;
}

/// <summary>The record of a Photoshop layer, or of the start or end of a group of layers.</summary>
internal sealed class PsdLayer
{
    public const int AlphaChannel = -1;
    public const int MaskChannel = -2;

    private const int HiddenFlag = 2;
    private const int MaskDisabledFlag = 2;

    // The mask is rendered from other data, or has a density or feathering.
    private const int MaskComplexFlags = 8 | 16;

    // The tagged blocks of features that only Photoshop can render.
    private static readonly (string Feature, string[] Keys)[] Features =
    [
        ("an adjustment layer",
        [
            "brit", "levl", "curv", "expA", "vibA", "hue ", "hue2", "blnc", "blwh", "phfl", "mixr", "clrL", "nvrt",
            "post", "thrs", "grdm", "selc",
        ]),
        ("a fill or shape layer", ["SoCo", "GdFl", "PtFl", "vscg"]),
        ("a layer effect", ["lrFX", "lfx2", "lmfx", "lfxs"]),
        ("a vector mask", ["vmsk", "vsms"]),
        ("an artboard", ["artb", "artd", "abdd"]),
    ];

    private readonly (int Id, long Length)[] _channelLengths;
    private readonly string _blendMode;
    private readonly byte _opacity;
    private readonly bool _isClipped;
    private readonly bool _hasBlendRanges;
    private readonly Dictionary<string, ArraySegment<byte>> _blocks;
    private bool _hasComplexMask;

    /// <summary>Reads a layer record.</summary>
    public PsdLayer(PsdReader reader)
    {
        Area = PsdArea.Read(reader);
        _channelLengths = new (int, long)[(ushort)reader.ReadInt16()];
        for (var i = 0; i < _channelLengths.Length; i++) _channelLengths[i] = (reader.ReadInt16(), reader.ReadLength());
        reader.ReadKey();
        _blendMode = reader.ReadKey();
        _opacity = reader.ReadByte();
        _isClipped = reader.ReadByte() != 0;
        IsVisible = (reader.ReadByte() & HiddenFlag) == 0;
        reader.ReadByte();
        var extra = reader.ReadSection(reader.ReadInt32());
        ReadMask(extra.ReadSection(extra.ReadInt32()));
        // A range that excludes nothing is stored as the bytes 0, 0, 255, 255.
        _hasBlendRanges = extra.ReadBytes(extra.ReadInt32()).Where((value, i) => value != (i % 4 < 2 ? 0 : 255)).Any();
        extra.ReadBytes(extra.ReadByte());
        _blocks = extra.ReadBlocks();
    }

    public PsdArea Area { get; }

    public bool IsVisible { get; }

    /// <summary>The product of the opacity and the fill opacity, from 0 to 1.</summary>
    public float Opacity => _opacity / 255f * (GetByte("iOpa", 0) ?? 255) / 255f;

    /// <summary>The area of the layer mask, or null if the layer has no enabled mask.</summary>
    public PsdArea? Mask { get; private set; }

    /// <summary>The value of the mask outside its area, from 0 to 1.</summary>
    public float MaskDefault { get; private set; }

    /// <summary>The compressed channels by ID. Color channels are numbered from 0.</summary>
    public Dictionary<int, PsdReader> Channels { get; } = [];

    /// <summary>Whether this record describes a group. It is stored above the members of the group.</summary>
    public bool IsGroup => DividerKind is 1 or 2;

    /// <summary>Whether this record marks the bottom of a group.</summary>
    public bool IsGroupEnd => DividerKind == 3;

    private int? DividerKind => GetByte("lsct", 3) ?? GetByte("lsdk", 3);

    /// <summary>Reads the channels of this layer, which are stored after the records of all layers.</summary>
    public void ReadChannels(PsdReader reader)
    {
        foreach (var (id, length) in _channelLengths) Channels[id] = reader.ReadSection(length);
    }

    /// <summary>Describes a feature that <see cref="PsdCompositor"/> cannot render, or returns null.</summary>
    public string? FindUnsupportedFeature() =>
        Array.Find(Features, feature => feature.Keys.Any(_blocks.ContainsKey)).Feature ?? FindUnsupportedBlending();

    private string? FindUnsupportedBlending() => this switch
    {
        { _blendMode: not ("norm" or "pass") } => "a blend mode other than Normal",
        { _isClipped: true } => "a clipping mask",
        { _hasComplexMask: true } => "a mask with a density or feathering",
        { IsGroup: true } and not { _opacity: 255, Mask: null } => "a group with a mask or reduced opacity",
        _ when _hasBlendRanges || GetByte("knko", 0) > 0 || GetByte("brst", 0) is not null => "advanced blending",
        _ => null,
    };

    private void ReadMask(PsdReader mask)
    {
        if (mask.Rest.Count == 0) return;
        var (area, outside, flags) = (PsdArea.Read(mask), mask.ReadByte(), mask.ReadByte());
        if ((flags & MaskDisabledFlag) != 0) return;
        (Mask, MaskDefault, _hasComplexMask) = (area, outside / 255f, (flags & MaskComplexFlags) != 0);
    }

    private int? GetByte(string key, int index) =>
        _blocks.TryGetValue(key, out var block) && index < block.Count ? block[index] : null;
}
