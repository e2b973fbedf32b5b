using Millrace.Edge.Http.Uploads;

namespace Millrace.Edge.Delivery.Sources;

/// <summary>The result of fetching a source image.</summary>
internal abstract record SourceFetchResult
{
    private SourceFetchResult()
    {
    }

    /// <summary>The source was downloaded. The caller must dispose <paramref name="Upload"/>.</summary>
    public sealed record Fetched(Upload Upload, SourceVersion Version) : SourceFetchResult;

    /// <summary>The known version is still current. <paramref name="Version"/> has its updated metadata.</summary>
    public sealed record NotModified(SourceVersion Version) : SourceFetchResult;

    /// <summary>The source could not be fetched.</summary>
    public sealed record Failed(Problem Problem, SourceFailure Kind) : SourceFetchResult;

    /// <summary>Converts the result of reading a source's body.</summary>
    public static SourceFetchResult FromBody(Upload? upload, Problem? problem, SourceVersion version) =>
        upload is null ? new Failed(problem!, SourceFailure.Rejected) : new Fetched(upload, version);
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
