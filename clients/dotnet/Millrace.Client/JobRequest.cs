namespace Millrace.Client;

/// <summary>The definition of a job.</summary>
/// <param name="Transforms">Up to 16 transforms by name. A name has 1 to 32 characters from a-z, 0-9, - and _.</param>
public sealed record JobRequest(IReadOnlyDictionary<string, ImageTransform> Transforms)
{
    internal const string DefaultName = "result";

    /// <summary>Defines a job with one transform, which is named <c>result</c>.</summary>
    public JobRequest(ImageTransform transform)
        : this(new Dictionary<string, ImageTransform> { [DefaultName] = transform })
    {
    }

    /// <summary>The name of the webhook endpoint to notify when the job finishes.</summary>
    public string? Webhook { get; init; }

    /// <summary>How long the server retains the results: 1 hour to 30 days. Default: 1 day.</summary>
    public TimeSpan? Retention { get; init; }

    /// <summary>
    /// Makes a repeated submission return the existing job for 24 hours. Default: a random key for each submission, so
    /// that the client's own retries create only one job.
    /// </summary>
    public string? IdempotencyKey { get; init; }

    internal long? KeepSeconds => (long?)Retention?.TotalSeconds;
}
