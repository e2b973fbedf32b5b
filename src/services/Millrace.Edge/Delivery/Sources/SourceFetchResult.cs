using Millrace.Edge.Http.Uploads;

namespace Millrace.Edge.Delivery.Sources;

/// <summary>The result of fetching a source image.</summary>
internal abstract record SourceFetchResult
{
    private SourceFetchResult()
    {
    }

    /// <summary>The source was downloaded. The caller must dispose <paramref name="Upload"/>.</summary>
    public sealed record Fetched(Upload Upload, SourceVersion Version) : SourceFetchResult
    {
        /// <summary>The hash that identifies the content of the source, even if only an excerpt was read.</summary>
        public byte[] Identity { get; init; } = Upload.SourceHash;

        /// <summary>Whether a redirect led to a body that is declared as HTML, but can still be an image.</summary>
        public bool IsRedirectedToPage { get; init; }
    }

    /// <summary>A part of a video, which only <see cref="VideoDownload"/> receives.</summary>
    /// <param name="Length">The length of the whole file. 0 if it is unknown.</param>
    public sealed record Part(byte[] Bytes, SourceVersion Version, long Length) : SourceFetchResult
    {
        /// <summary>The URL that sent the part, if the source redirects.</summary>
        public Uri? Target { get; init; }
    }

    /// <summary>The known version is still current. <paramref name="Version"/> has its updated metadata.</summary>
    public sealed record NotModified(SourceVersion Version) : SourceFetchResult;

    /// <summary>The source could not be fetched.</summary>
    public sealed record Failed(Problem Problem, SourceFailure Kind) : SourceFetchResult;
}

/// <summary>The reason for a failed fetch, which determines whether a cached image may still be served.</summary>
internal enum SourceFailure
{
    /// <summary>The origin has no image, for example a missing file or a 4xx status except 408 and 429.</summary>
    Gone,

    /// <summary>A temporary failure: status 5xx, 408 or 429, a timeout or a network error.</summary>
    Unavailable,

    /// <summary>The source violates this server's rules or limits.</summary>
    Rejected,
}
