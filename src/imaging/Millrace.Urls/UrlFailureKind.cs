namespace Millrace.Urls;

/// <summary>The reason that an image URL was not served.</summary>
public enum UrlFailureKind
{
    /// <summary>An error that does not concern the URL or its source, such as a rate limit or an overload.</summary>
    Other,

    /// <summary>The URL is malformed, or has an option or a size that is not allowed.</summary>
    InvalidUrl,
    InvalidSignature,
    Expired,
    SourceNotAllowed,
    SourceNotFound,

    /// <summary>The server or store that has the source failed.</summary>
    SourceFailed,
    SourceTimedOut,

    /// <summary>The source is damaged, or is not an image in a supported format.</summary>
    NotAnImage,

    /// <summary>The source file exceeds the limit on bytes.</summary>
    TooManyBytes,

    /// <summary>The source or the result exceeds a limit on pixels, frames or scans.</summary>
    TooManyPixels,
}

/// <summary>An error that a dialect can report in its own format.</summary>
/// <param name="Status">The status code that Millrace uses for the error.</param>
/// <param name="Message">What is wrong and how to fix it. May contain text from the URL.</param>
public sealed record UrlFailure(UrlFailureKind Kind, int Status, string Message);

/// <summary>An error response in a dialect's own format.</summary>
/// <param name="Text">The body, which is sent as plain text and may be empty.</param>
public sealed record ErrorResponse(int Status, string Text)
{
    public IReadOnlyList<(string Name, string Value)> Headers { get; init; } = [];
}

/// <summary>The Cache-Control header of an image that anyone may cache.</summary>
/// <param name="Directive">A directive to append, such as <c>immutable</c>, or an empty string.</param>
public readonly record struct CachePolicy(TimeSpan MaxAge, string Directive = "");

/// <summary>How the result cache took part in a response.</summary>
public enum CacheOutcome
{
    Miss,
    Hit,
    Stale,
}
