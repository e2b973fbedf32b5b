namespace Millrace.Imaging.Formats.Tiff;

/// <summary>
/// Recognizes camera raw files. Many are valid TIFF files whose first page is a thumbnail, which must not be mistaken
/// for the photo.
/// </summary>
internal static class CameraRaw
{
    private const int DirectoriesCap = 16;
    private const ushort SubfileTypeTag = 254;
    private const ushort CompressionTag = 259;
    private const ushort PhotometricTag = 262;
    private const ushort SubdirectoriesTag = 330;
    private const ushort LeafDataTag = 34_310;
    private const ushort DngVersionTag = 50_706;

    // The photometric interpretations of sensor data: a color filter array, and linear raw.
    private static ReadOnlySpan<uint> SensorData => [32_803, 34_892];

    // The compression schemes of Sony, Epson, Samsung (two), Nikon, Kodak and Pentax.
    private static ReadOnlySpan<uint> Compressions => [32_767, 32_769, 32_770, 32_772, 34_713, 65_000, 65_535];

    private static readonly (int Offset, byte[] Magic)[] Signatures =
    [
        (0, "IIRO"u8.ToArray()), (0, "IIRS"u8.ToArray()), (0, "MMOR"u8.ToArray()), // Olympus ORF
        (0, "IIU\0"u8.ToArray()), // Panasonic RW2
        (0, "FUJIFILMCCD-RAW"u8.ToArray()), // Fujifilm RAF
        (0, "FOVb"u8.ToArray()), // Sigma X3F
        (0, "\0MRM"u8.ToArray()), // Minolta MRW
        (6, "HEAPCCDR"u8.ToArray()), // Canon CRW
        (4, "ftypcrx "u8.ToArray()), // Canon CR3
    ];

    /// <summary>The rejection of a raw file.</summary>
    public static ProbeError Rejection { get; } = ProbeError.UnsupportedVariant(
        "A camera raw file (such as DNG, CR2, CR3, NEF or ARW)", "export the photo as JPEG or TIFF");

    /// <summary>Returns whether the data starts with the signature of a raw format that is not a valid TIFF.</summary>
    public static bool HasSignature(ReadOnlySpan<byte> bytes)
    {
        foreach (var (offset, magic) in Signatures)
        {
            if (new ByteReader(bytes).MatchesAt(offset, magic)) return true;
        }
        return false;
    }

    /// <summary>Returns whether a classic TIFF is a raw file.</summary>
    /// <param name="first">The offset of the first directory.</param>
    public static bool IsRawTiff(ByteReader reader, uint first)
    {
        // Canon CR2 and Phase One IIQ have a signature between the TIFF header and the first directory.
        if (first > 8 && (reader.MatchesAt(8, "CR\x02\0"u8) || IsPhaseOne(reader))) return true;
        if (IsPreview(reader, first)) return true;
        var directories = new List<uint> { first };
        for (var i = 0; i < Math.Min(directories.Count, DirectoriesCap); i++)
        {
            if (HasSensorData(reader, directories[i])) return true;
            directories.AddRange(ReadValues(reader, directories[i], SubdirectoriesTag));
            if (TiffDirectory.FindNext(reader, directories[i]) is > 0 and var next) directories.Add((uint)next);
        }
        return false;
    }

    private static bool IsPhaseOne(ByteReader reader) => reader.MatchesAt(8, "IIII"u8) && reader.MatchesAt(13, "waR"u8);

    // A DNG or a reduced-resolution page with subdirectories stores the real image in one of those subdirectories.
    private static bool IsPreview(ByteReader reader, uint directory) =>
        ReadValues(reader, directory, LeafDataTag).Count > 0
        || (ReadValues(reader, directory, SubdirectoriesTag).Count > 0
            && (ReadValues(reader, directory, SubfileTypeTag) is [1]
                || ReadValues(reader, directory, DngVersionTag).Count > 0));

    private static bool HasSensorData(ByteReader reader, uint directory) =>
        (ReadValues(reader, directory, PhotometricTag) is [var photometric, ..] && SensorData.Contains(photometric))
        || (ReadValues(reader, directory, CompressionTag) is [var scheme, ..] && Compressions.Contains(scheme));

    // Reads the first values of a tag.
    private static List<uint> ReadValues(ByteReader reader, long directory, ushort tag)
    {
        if (TiffDirectory.FindEntry(reader, directory, tag) is not { } entry) return [];
        var values = new List<uint>();
        for (var i = 0; i < Math.Min(entry.Count, DirectoriesCap); i++) values.Add((uint)entry.Read(reader, i));
        return values;
    }
}
