using System.Buffers.Binary;
using Millrace.Imaging.Formats.Heif;
using static Millrace.Imaging.Formats.Video.EbmlReader;

namespace Millrace.Imaging.Formats.Video;

/// <summary>Reads a TrackEntry element of a WebM or Matroska file.</summary>
internal readonly ref struct MatroskaTrack(ReadOnlySpan<byte> entry)
{
    private const long TrackEntry = 0xAE;
    private const long TrackNumber = 0xD7;
    private const long TrackType = 0x83;
    private const long Video = 0xE0;
    private const long FlagInterlaced = 0x9A;
    private const long PixelWidth = 0xB0;
    private const long PixelHeight = 0xBA;
    private const long DisplayWidth = 0x54B0;
    private const long DisplayHeight = 0x54BA;
    private const long Projection = 0x7670;
    private const long PoseRoll = 0x7675;
    private const long PoseYaw = 0x7673;
    private const long FlagDefault = 0x88;
    private const long CodecId = 0x86;
    private const long CodecPrivate = 0x63A2;
    private const long AlphaMode = 0x53C0;
    private const long Colour = 0x55B0;
    private const long Transfer = 0x55BA;

    private readonly ReadOnlySpan<byte> _entry = entry;

    public bool Exists => !_entry.IsEmpty;

    public long Number => FindNumber(_entry, TrackNumber);

    public bool IsH264 => !FindConfiguration(H264).IsEmpty;

    private static ReadOnlySpan<byte> H264 => "V_MPEG4/ISO/AVC"u8;

    /// <summary>Returns the first video track with the default flag, or else the first video track.</summary>
    public static MatroskaTrack Choose(ReadOnlySpan<byte> tracks)
    {
        var entries = new EbmlReader(tracks);
        var first = ReadOnlySpan<byte>.Empty;
        while (entries.TryReadNext(TrackEntry, out var found))
        {
            if (FindNumber(found, TrackType) != 1) continue;
            if (Find(found, FlagDefault) is not [.., 0]) return new(found);
            if (first.IsEmpty) first = found;
        }
        return new(first);
    }

    public VideoTrack Describe()
    {
        var video = Find(_entry, Video);
        var (width, height) = (FindNumber(video, PixelWidth), FindNumber(video, PixelHeight));
        var (across, down) = (FindNumber(video, DisplayWidth), FindNumber(video, DisplayHeight));
        return new(width, height, (double)(across > 0 ? across : width) * height / (down > 0 ? down : height) / width)
        {
            Geometry = ToGeometry(Find(video, Projection)),
            HasAlpha = FindNumber(video, AlphaMode) == 1,
            IsInterlaced = FindNumber(video, FlagInterlaced) == 1,
            MayBeHdr = VideoCodecs.MayBeHdr(
                FindNumber(video, Colour, Transfer), FindConfiguration(H264), FindConfiguration("V_MPEGH/ISO/HEVC"u8),
                FindConfiguration("V_AV1"u8)),
        };
    }

    private ReadOnlySpan<byte> FindConfiguration(scoped ReadOnlySpan<byte> codec) =>
        Find(_entry, CodecId).StartsWith(codec) ? Find(_entry, CodecPrivate) : [];

    // Matroska mirrors before it turns. Players ignore a pose that leaves the plane of the screen.
    private static HeifGeometry ToGeometry(ReadOnlySpan<byte> projection)
    {
        var quarters = (int)Math.Round(ToFloat(Find(projection, PoseRoll)) / 90);
        return ToFloat(Find(projection, PoseYaw)) switch
        {
            0 => new() { QuarterTurns = quarters & 3 },
            180 or -180 => new() { QuarterTurns = -quarters & 3, Mirror = 1 },
            _ => new(),
        };
    }

    private static double ToFloat(ReadOnlySpan<byte> body) => body.Length switch
    {
        sizeof(float) => BinaryPrimitives.ReadSingleBigEndian(body),
        sizeof(double) => BinaryPrimitives.ReadDoubleBigEndian(body),
        _ => 0,
    };
}
