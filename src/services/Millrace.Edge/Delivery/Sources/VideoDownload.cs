using System.Security.Cryptography;
using System.Text;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Uploads;
using Millrace.Imaging.Formats.Video;

namespace Millrace.Edge.Delivery.Sources;

/// <summary>Reads a source, and of a large video only the ranges that its stills need.</summary>
internal static class VideoDownload
{
    /// <summary>The most that an excerpt adds to the bytes of its parts.</summary>
    private const int FramingBytes = 2048;

    private static readonly string[] Extensions = [".mp4", ".m4v", ".mov", ".webm", ".mkv", ".3gp"];

    /// <summary>Returns any result but <see cref="SourceFetchResult.Part"/>.</summary>
    /// <param name="fetch">Sends one request for the source.</param>
    public static async Task<SourceFetchResult> FetchAsync(
        string source, SourceRead read, Func<SourceRead, Task<SourceFetchResult>> fetch,
        CancellationToken cancellationToken)
    {
        var result = await FetchHeadAsync(source, read, fetch);
        if (result is not SourceFetchResult.Part head) return result;
        var budget = read.Memory.Limits.BytesMax - FramingBytes;
        if (read.Memory is IWaitingByteGrant waiting)
            await waiting.WaitAsync(Math.Min(head.Length, budget) + FramingBytes, cancellationToken);
        var (excerpt, requests) = (new VideoExcerpt(head.Length), 1);
        excerpt.Add(0, head.Bytes);
        byte[] bytes;
        while (excerpt.FindMissing(read.Stills, out bytes) is { } missing)
        {
            var (start, end) = excerpt.ReadAhead(missing, budget);
            if (excerpt.BytesRead + missing.End - start > budget || requests++ == VideoExcerpt.PartsMax)
                return ExceedsBudget(read);
            if (read.Memory.Reserve(excerpt.BytesRead + end - start) is { } full)
                return new SourceFetchResult.Failed(full, SourceFailure.Rejected);
            result = await fetch(new(read.Memory) { Range = new(start, end - start) });
            // A server that ignores the range sends the whole file.
            if (result is not SourceFetchResult.Part part) return result;
            if ((part.Version.Tag, part.Version.ModifiedAt) != (head.Version.Tag, head.Version.ModifiedAt))
                return Changed;
            excerpt.Add(start, part.Bytes);
        }
        return await CompleteAsync(read, head, bytes, cancellationToken);
    }

    // When a response is abandoned, the origin has already sent as much as the connection's buffers hold, which can be
    // megabytes. So a source that is named like a video starts with a range. Photos keep their single request.
    private static async Task<SourceFetchResult> FetchHeadAsync(
        string source, SourceRead read, Func<SourceRead, Task<SourceFetchResult>> fetch)
    {
        if (!read.WantsExcerpt || !IsNamedLikeVideo(source)) return await fetch(read);
        var result = await fetch(read with { Range = new(0, SourceRead.HeadBytes) });
        return result is SourceFetchResult.Part head && !SourceRead.IsLargeVideo(head.Bytes, head.Length)
            ? await fetch(read)
            : result;
    }

    private static bool IsNamedLikeVideo(string source) =>
        Extensions.Contains(Path.GetExtension(source.Split('?', '#')[0]), StringComparer.OrdinalIgnoreCase);

    private static SourceFetchResult.Failed Changed =>
        new(SourceProblems.Failed("The video changed while it was being read."), SourceFailure.Unavailable);

    private static async Task<SourceFetchResult> CompleteAsync(
        SourceRead read, SourceFetchResult.Part head, byte[] excerpt, CancellationToken cancellationToken)
    {
        using var content = new MemoryStream(excerpt);
        var result = await (read with { Stills = [] }).ReadBodyAsync(
            content, excerpt.Length, head.Version, cancellationToken);
        // The excerpts for different times must count as the same source.
        var version = FormattableString.Invariant($"{head.Length} {head.Version.Tag} {head.Version.ModifiedAt:O}");
        return result is SourceFetchResult.Fetched fetched
            ? fetched with { Identity = SHA256.HashData([.. head.Bytes, .. Encoding.UTF8.GetBytes(version)]) }
            : result;
    }

    private static SourceFetchResult.Failed ExceedsBudget(SourceRead read) => new(
        Problem.Create(
            ProblemKinds.TooManyBytes,
            FormattableString.Invariant($"The frame needs more than {read.Memory.Limits.BytesMax:N0} bytes or ")
            + $"{VideoExcerpt.PartsMax} ranges of the video. Request a keyframe (video-keyframe or vtk), or an earlier "
            + "time if the video has no index."),
        SourceFailure.Rejected);
}
