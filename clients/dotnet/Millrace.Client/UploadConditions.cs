namespace Millrace.Client;

/// <summary>Conditions for an upload. If one is not met, the upload fails with <c>precondition-failed</c>.</summary>
public sealed record UploadConditions
{
    /// <summary>Replaces the original only if it has this <see cref="Original.ETag"/>.</summary>
    public string? IfMatch { get; init; }

    /// <summary>The value <c>*</c> stores the image only if the path has no original yet.</summary>
    public string? IfNoneMatch { get; init; }

    /// <summary>Whether the server removes the location from the file's metadata before it stores the file.</summary>
    public bool RemoveLocation { get; init; }

    /// <summary>Whether a file that the server cannot decode may replace an original.</summary>
    public bool AllowUndecodable { get; init; }
}
