namespace Millrace.Client;

/// <summary>Options for storing an image that the server reads itself.</summary>
public sealed record CopyOptions
{
    /// <summary>
    /// Whether an original at the new path is replaced. If not, the request fails with <c>precondition-failed</c>.
    /// </summary>
    public bool Overwrite { get; init; }

    /// <summary>Whether the server removes the location from the file's metadata before it stores the file.</summary>
    public bool RemoveLocation { get; init; }

    /// <summary>Whether a file that the server cannot decode may replace an original.</summary>
    public bool AllowUndecodable { get; init; }
}
