using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Millrace.Imaging.Formats.Video;

namespace Millrace.Kernel.Tests.Samples;

/// <summary>Creates and decodes videos with the ffmpeg command.</summary>
internal static class Clips
{
    public const string H264 = "-c:v libx264 -preset veryfast";
    public const string Vp9 = "-c:v libvpx-vp9 -deadline realtime -cpu-used 8";
    public const string Av1 = "-c:v libaom-av1 -usage realtime -cpu-used 8";
    public const string Hevc = "-c:v libx265 -preset ultrafast -x265-params log-level=none";

    private static readonly ExternalTool Ffmpeg = new("ffmpeg", "ffmpeg");

    /// <summary>Encodes 4 seconds of 160 × 96 moving pixels, with sound and a keyframe every second.</summary>
    public static byte[] Create(string container, string options) => Ffmpeg.RunOnFiles(
        [], "a." + container,
        ($"-v error -f lavfi -i testsrc2=160x96:r=25:d=4,scroll=h=0.02 -f lavfi -i sine=d=4 -g 25 {options} a."
            + container).Split(' '));

    /// <summary>Encodes the output of a filter graph.</summary>
    public static byte[] Draw(string graph, string container, string options) => Ffmpeg.RunOnFiles(
        [], "a." + container, $"-v error -f lavfi -i {graph} {options} a.{container}".Split(' '));

    /// <summary>Copies the packets to another container.</summary>
    /// <param name="options">The options, which include <c>-i clip</c>.</param>
    public static byte[] Remux(byte[] clip, string container, string options) =>
        Ffmpeg.Run(clip, "clip", "a." + container, $"-v error {options} -c copy a.{container}".Split(' '));

    /// <summary>Returns the first frame from a time on, upright and with square pixels.</summary>
    public static Raster GetFrame(byte[] clip, string second, string size = "iw:ih") => Raster.From(Ffmpeg.Run(
        clip, "clip", "a.png",
        ($"-v error -i clip -ss {second} -frames:v 1 -vf scale={size}:flags=bicubic+full_chroma_int+accurate_rnd "
            + "-pix_fmt rgb24 a.png").Split(' ')));

    /// <summary>Sets the display matrix of an MP4 or MOV file, or of its first track.</summary>
    public static byte[] WithMatrix(byte[] clip, int a, int b, int c, int d, bool isMovie = false)
    {
        var changed = clip.ToArray();
        var matrix = changed.AsSpan(isMovie ? Find(clip, "mvhd"u8) + 40 : Find(clip, "tkhd"u8) + 44);
        foreach (var (at, value) in (ReadOnlySpan<(int, int)>)[(0, a), (4, b), (12, c), (16, d)])
            BinaryPrimitives.WriteInt32BigEndian(matrix[at..], value << 16);
        return changed;
    }

    /// <summary>Replaces the edit list of an MP4 file that has one track and ends with its index.</summary>
    /// <param name="edits">The duration in milliseconds and the media time of each edit.</param>
    public static byte[] WithEdits(byte[] clip, params (int Duration, int Start)[] edits)
    {
        var at = Find(clip, "elst"u8) + 8;
        int[] numbers = [edits.Length, .. edits.SelectMany(edit => (int[])[edit.Duration, edit.Start, 1 << 16])];
        byte[] changed = [.. clip[..at], .. numbers.SelectMany(ToBytes), .. clip[(at + 16)..]];
        foreach (var box in (string[])["moov", "trak", "edts", "elst"])
        {
            var size = changed.AsSpan(Find(clip, Encoding.ASCII.GetBytes(box)) - 4);
            ToBytes(BinaryPrimitives.ReadInt32BigEndian(size) + changed.Length - clip.Length).CopyTo(size);
        }
        return changed;
    }

    /// <summary>Replaces the Colour element of a Matroska file, which must have four tags, with a projection.</summary>
    public static byte[] WithPose(byte[] clip, float yaw, float roll)
    {
        var at = Find(clip, [0x55, 0xB0]);
        byte[] pose =
        [
            0x76, 0x70, clip[at + 2], 0x76, 0x73, 0x84, .. ToBytes(BitConverter.SingleToInt32Bits(yaw)),
            0x76, 0x75, 0x84, .. ToBytes(BitConverter.SingleToInt32Bits(roll)), 0xEC, (byte)(clip[at + 2] - 16),
        ];
        return [.. clip[..at], .. pose, .. clip[(at + pose.Length)..]];
    }

    /// <summary>Reads only what is missing, one range at a time, as from a large file.</summary>
    public static byte[] Cut(byte[] clip, string second, bool isKeyframe)
    {
        var excerpt = new VideoExcerpt(clip.Length);
        VideoStill[] stills = [new(decimal.Parse(second, CultureInfo.InvariantCulture), isKeyframe)];
        excerpt.Add(0, clip[..64]);
        byte[] bytes;
        while (excerpt.FindMissing(stills, out bytes) is var (start, end))
            excerpt.Add(start, clip[(int)start..(int)end]);
        return bytes;
    }

    private static int Find(byte[] clip, ReadOnlySpan<byte> name) => clip.AsSpan().IndexOf(name);

    private static byte[] ToBytes(int number) =>
        [(byte)(number >> 24), (byte)(number >> 16), (byte)(number >> 8), (byte)number];
}
