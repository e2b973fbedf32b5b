using System.Buffers.Binary;

namespace Millrace.Kernel.Decode;

/// <summary>The color mode of a Photoshop document.</summary>
internal enum PsdColorMode
{
    Bitmap = 0,
    Gray = 1,
    Indexed = 2,
    Rgb = 3,
    Cmyk = 4,
    Duotone = 8,
}

/// <summary>
/// Locates the sections of a Photoshop document. See the Adobe Photoshop File Formats Specification.
/// </summary>
internal sealed class PsdFile
{
    // The limit of the large document format.
    private const int SideMax = 300_000;
    private const int SignatureBytes = 12;
    private const int ProfileResource = 1039;
    private const int TransparentIndexResource = 1047;
    private const int VersionResource = 1057;

    private readonly bool _isLarge;
    private ArraySegment<byte> _layers = ArraySegment<byte>.Empty;

    /// <exception cref="ImageDecodeException">The file is truncated.</exception>
    public PsdFile(byte[] bytes)
    {
        _isLarge = bytes[5] == 2;
        var reader = new PsdReader(bytes, _isLarge);
        reader.ReadBytes(SignatureBytes);
        Channels = (ushort)reader.ReadInt16();
        Height = reader.ReadInt32();
        Width = reader.ReadInt32();
        if (Math.Max(Width, Height) > SideMax) throw ImageDecodeException.Damaged("PSD");
        Bits = reader.ReadInt16();
        Colors = (PsdColorMode)reader.ReadInt16();
        Palette = reader.ReadBytes(reader.ReadInt32());
        ReadResources(reader.ReadSection(reader.ReadInt32()));
        ReadLayerSection(reader.ReadSection(reader.ReadLength()));
        Flattened = reader;
    }

    public int Width { get; }

    public int Height { get; }

    public int Channels { get; }

    /// <summary>The bits per channel: 1, 8, 16 or 32.</summary>
    public int Bits { get; }

    public PsdColorMode Colors { get; }

    /// <summary>The palette of an indexed image: 256 red values, then green, then blue.</summary>
    public ArraySegment<byte> Palette { get; }

    /// <summary>The palette index of transparent pixels, or null if there is none.</summary>
    public int? TransparentIndex { get; private set; }

    public byte[]? Profile { get; private set; }

    /// <summary>Whether the first extra channel of the flattened image is alpha, not a saved selection.</summary>
    public bool HasAlpha { get; private set; }

    /// <summary>
    /// Whether the flattened image shows the document. If the document has layers and was saved without "Maximize
    /// Compatibility", the flattened image is a blank placeholder.
    /// </summary>
    public bool HasFlattenedImage { get; private set; } = true;

    /// <summary>The compression method of the flattened image, followed by its channels.</summary>
    public PsdReader Flattened { get; }

    /// <summary>Returns a reader for the layer count, the layer records and the channels of the layers.</summary>
    public PsdReader OpenLayers() => new(_layers, _isLarge);

    // A malformed resource is ignored, together with the resources after it.
    private void ReadResources(PsdReader resources)
    {
        while (resources.Rest.Count >= 12)
        {
            resources.ReadKey();
            var id = resources.ReadInt16();
            var nameBytes = resources.ReadByte() | 1;
            if (nameBytes + 4 > resources.Rest.Count) return;
            resources.ReadBytes(nameBytes);
            var size = resources.ReadInt32();
            if (size < 0 || size > resources.Rest.Count) return;
            ReadResource(id, resources.ReadBytes(size));
            resources.ReadBytes(Math.Min(size % 2, resources.Rest.Count));
        }
    }

    private void ReadResource(int id, ReadOnlySpan<byte> body)
    {
        if (id == ProfileResource) Profile ??= body.ToArray();
        if (id == TransparentIndexResource && body is [0, var index, ..]) TransparentIndex = index;
        if (id == VersionResource && body is [_, _, _, _, var isReal, ..]) HasFlattenedImage = isReal != 0;
    }

    private void ReadLayerSection(PsdReader section)
    {
        if (section.Rest.Count >= sizeof(long))
            _layers = section.ReadBytes(Math.Clamp(section.ReadLength(), 0, section.Rest.Count));
        // Skip the global layer mask, which some programs omit.
        if (section.Rest.Count >= sizeof(int) && !section.Rest.AsSpan().StartsWith("8B"u8))
            section.ReadBytes(Math.Clamp(section.ReadInt32(), 0, section.Rest.Count));
        var blocks = section.ReadBlocks();
        // Photoshop stores 16-bit layers in a tagged block, and leaves the usual place empty.
        _layers = blocks.GetValueOrDefault("Lr16", blocks.GetValueOrDefault("Layr", _layers));
        BinaryPrimitives.TryReadInt16BigEndian(_layers, out var count);
        // A negative layer count and these blocks both mean that the flattened image has transparency.
        HasAlpha = count < 0 || blocks.ContainsKey("Mt16") || blocks.ContainsKey("Mtrn");
        HasFlattenedImage |= count == 0;
    }
}
