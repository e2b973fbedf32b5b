using System.ComponentModel.DataAnnotations;
using System.Reflection;

namespace Millrace.Edge.Conversion;

/// <summary>Settings for conversion requests. Configuration section: <c>Edge:Convert</c>.</summary>
public sealed record ConvertOptions
{
    public const string Section = "Edge:Convert";

    /// <summary>
    /// Maximum time for which a request body can stall, or fall behind a rate of 16 KB per second. A body that keeps
    /// that rate has no time limit. Range: 100 ms to 10 min. Default: 30 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.100", "00:10:00")]
    public TimeSpan BodyTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Maximum time to wait for a conversion after the request body has been received. Range: 100 ms to 10 min.
    /// Default: 30 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.100", "00:10:00")]
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Build identifier included in every ETag, because different builds can produce different output bytes. Default:
    /// the version of this build.
    /// </summary>
    [Required]
    public string Build { get; init; } = typeof(ConvertOptions).Assembly
        .GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion;
}
