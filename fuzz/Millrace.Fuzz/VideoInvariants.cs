using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.Formats.Video;

namespace Millrace.Fuzz;

/// <summary>Reads a video in ranges, as the edge does.</summary>
internal static class VideoInvariants
{
    private static readonly VideoStill[] Stills = [new(0.3m, IsKeyframe: false), new(0.5m, IsKeyframe: true)];

    public static void Check(byte[] bytes)
    {
        var whole = HeaderProbe.Read(bytes);
        if (HeaderProbe.DetectFormat(bytes)?.IsVideo() != true || new VideoFile(bytes).IsExcerpt) return;
        Targets.Require(VideoProbe.Locate(bytes, 0.3).Second >= 0, "an edit gives an invalid time");
        var excerpt = new VideoExcerpt(bytes.Length);
        excerpt.Add(0, bytes[..Math.Min(bytes.Length, 64)]);
        byte[] parts;
        for (var requests = 1; excerpt.FindMissing(Stills, out parts) is { } missing; requests++)
        {
            if (requests == VideoExcerpt.PartsMax) return;
            var (start, end) = excerpt.ReadAhead(missing, excerpt.BytesRead + 200);
            Targets.Require(start >= 0 && start < end && end <= bytes.Length, "a range is not inside the file");
            excerpt.Add(start, bytes[(int)start..(int)end]);
        }
        Targets.Require(excerpt.BytesRead <= bytes.Length, "a byte was read twice");
        Targets.Require(
            VideoProbe.ReadTrack(parts) == VideoProbe.ReadTrack(bytes) || whole.Value is null,
            "the excerpt has another track than the file");
    }
}
