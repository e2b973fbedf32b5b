namespace Millrace.Edge.Http.Problems;

/// <summary>The error types of resumable uploads.</summary>
internal static class TusProblems
{
    public static ProblemKind NotFound { get; } = new(404, "resumable-upload-not-found",
        "The resumable upload has expired or was deleted",
        "Create a new upload. A signed URL has one upload at a time, so request a URL for each file.");

    public static ProblemKind OffsetMismatch { get; } = new(409, "upload-offset-mismatch",
        "The upload does not continue at this offset", "Get the current offset with a HEAD request, and resume there.");

    public static ProblemKind VersionUnsupported { get; } = new(412, "tus-version-unsupported",
        "The request does not use version 1.0.0 of the tus protocol", "Send the header Tus-Resumable: 1.0.0.");

    public static ProblemKind TooManyUploads { get; } = new(423, "too-many-unfinished-uploads",
        "The tenant has too many unfinished uploads",
        "Retry after the time in Retry-After, or send the file in one PUT request.");

    public static ProblemKind ResumeLater { get; } = new(423, "resume-later",
        "The resumable upload cannot continue at the moment",
        "Retry, and resume at the offset that a HEAD request reports.");

    public static IReadOnlyList<ProblemKind> All { get; } =
        [NotFound, OffsetMismatch, VersionUnsupported, TooManyUploads, ResumeLater];
}
