using System.Security.Cryptography;
using System.Text;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Uploads;
using Millrace.Imaging.Formats.Video;

namespace Millrace.Edge.Delivery.Sources;

/// <summary>Reads a source, and of a large video only the ranges that its stills need.</summary>
internal sealed class VideoDownload
{
    /// <summary>The most that an excerpt adds to the bytes of its parts.</summary>
    private const int FramingBytes = 2048;

    private static readonly string[] Extensions = [".mp4", ".m4v", ".mov", ".webm", ".mkv", ".3gp"];

    private readonly SourceRead _read;
    private readonly SourceFetchResult.Part _head;
    private readonly Func<SourceRead, Task<SourceFetchResult>> _fetch;
    private readonly VideoExcerpt _excerpt;
    private byte[] _bytes = [];
    private int _requests = 1;
    private Uri? _target;

    private VideoDownload(SourceRead read, SourceFetchResult.Part head, Func<SourceRead, Task<SourceFetchResult>> fetch)
    {
        (_read, _head, _fetch, _excerpt) = (read, head, fetch, new(head.Length));
        _excerpt.Add(0, head.Bytes);
        _target = head.Target;
    }

    private long Budget => _read.Memory.Limits.BytesMax - FramingBytes;

    /// <summary>Returns any result but <see cref="SourceFetchResult.Part"/>.</summary>
    /// <param name="fetch">Sends one request for the source.</param>
    public static async Task<SourceFetchResult> FetchAsync(
        string source, SourceRead read, Func<SourceRead, Task<SourceFetchResult>> fetch,
        CancellationToken cancellationToken)
    {
        var result = await FetchHeadAsync(source, read, fetch);
        if (result is not SourceFetchResult.Part head) return result;
        var download = new VideoDownload(read, head, fetch);
        if (read.Memory is IWaitingByteGrant waiting)
            await waiting.WaitAsync(Math.Min(head.Length, download.Budget) + FramingBytes, cancellationToken);
        var (stills, tooLarge) = (read.Stills, ExceedsBudget(read));
        var other = await download.CollectAsync(stills, tooLarge);
        if (other is null && read.IsWide)
        {
            download._excerpt.Widen(download.Budget);
            other = await download.CollectAsync(stills, tooLarge);
        }
        return other ?? await CompleteAsync(read, head, download._bytes, cancellationToken);
    }

    // Returns null if the excerpt is complete, and otherwise the result that takes its place.
    private async Task<SourceFetchResult?> CollectAsync(IReadOnlyList<VideoStill> stills, SourceFetchResult tooLarge)
    {
        while (_excerpt.FindMissing(stills, out _bytes) is { } missing)
        {
            var (start, end) = _excerpt.ReadAhead(missing, Budget);
            if (_excerpt.BytesRead + end - start > Budget || _requests++ >= VideoExcerpt.PartsMax) return tooLarge;
            if (_read.Memory.Reserve(_excerpt.BytesRead + end - start) is { } full)
                return new SourceFetchResult.Failed(full, SourceFailure.Rejected);
            var result = await FetchRangeAsync(new(_read.Memory) { Range = new(start, end - start) });
            if (result is not SourceFetchResult.Part part) return ExplainWholeFile(result, _read);
            if (Identify(part.Version) != Identify(_head.Version)) return Changed;
            _excerpt.Add(start, part.Bytes);
        }
        return null;
    }

    // A redirect can lead elsewhere each time. It is followed again only if its target needs that, as for a cookie.
    private async Task<SourceFetchResult> FetchRangeAsync(SourceRead read)
    {
        if (_target is not null && await _fetch(read with { Target = _target }) is SourceFetchResult.Part part)
            return part;
        _target = null;
        return await _fetch(read);
    }

    // Files at different URLs can have equal validators.
    private static (string?, DateTimeOffset?, string?) Identify(SourceVersion version) =>
        (version.Tag, version.ModifiedAt, version.UrlHash);

    // When a response is abandoned, the origin has already sent as much as the connection's buffers hold, which can be
    // megabytes. So a source that is named like a video starts with a range. Photos keep their single request.
    private static async Task<SourceFetchResult> FetchHeadAsync(
        string source, SourceRead read, Func<SourceRead, Task<SourceFetchResult>> fetch)
    {
        if (!read.WantsExcerpt || !IsNamedLikeVideo(source)) return await fetch(read);
        var result = await fetch(read with { Range = new(0, SourceRead.HeadBytes) });
        return result is SourceFetchResult.Part head && !SourceRead.IsLargeVideo(head.Bytes, head.Length)
            ? await fetch(read)
            : ExplainWholeFile(result, read);
    }

    // A server that ignores a range sends the whole file.
    private static SourceFetchResult ExplainWholeFile(SourceFetchResult result, SourceRead read) =>
        result is SourceFetchResult.Failed failed && failed.Problem.Kind == ProblemKinds.TooManyBytes
            ? TooManyBytes(
                $"The video has more than {FormatLimit(read)} bytes, and its origin ignores the Range header. "
                + "Enable range requests at the origin, or use a smaller video.")
            : result;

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
        if (result is not SourceFetchResult.Fetched fetched) return result;

        // The excerpts for different times must count as the same source.
        var version = FormattableString.Invariant($"{head.Length} {head.Version.Tag} {head.Version.ModifiedAt:O}");
        if (head.Version.IsRedirected)
        {
            // Validators identify a file only at one URL. At another, only an equal excerpt shows that it is the same.
            version += head.Version.UrlHash;
            var excerptHash = Convert.ToBase64String(fetched.Upload.SourceHash);
            fetched = fetched with { Version = head.Version with { ExcerptHash = excerptHash } };
        }
        return fetched with { Identity = SHA256.HashData([.. head.Bytes, .. Encoding.UTF8.GetBytes(version)]) };
    }

    private static SourceFetchResult.Failed ExceedsBudget(SourceRead read) => TooManyBytes(
        $"The frame needs more than {FormatLimit(read)} bytes or {VideoExcerpt.PartsMax} ranges of the video. "
        + "Request a keyframe (vtk) or an earlier time, or use an MP4 without fragments or a WebM with cues.");

    private static SourceFetchResult.Failed TooManyBytes(string detail) =>
        new(new(ProblemKinds.TooManyBytes, detail), SourceFailure.Rejected);

    private static string FormatLimit(SourceRead read) =>
        FormattableString.Invariant($"{read.Memory.Limits.BytesMax:N0}");
}
