using System.Text.Json.Nodes;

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

    /// <summary>The name of the webhook endpoint that receives the event <c>original.stored</c>.</summary>
    public string? Webhook { get; init; }

    /// <summary>An object of up to 1,024 bytes of JSON, which the event passes through.</summary>
    public JsonObject? Context { get; init; }

    /// <summary>
    /// The options of up to 16 image URLs to cache, such as <c>w:800/f:webp</c>. The API key needs the <c>convert</c>
    /// scope.
    /// </summary>
    public IReadOnlyList<string>? Prepare { get; init; }
}
