using System.ComponentModel.DataAnnotations;
using Microsoft.Extensions.Options;

namespace Millrace.Edge.Delivery.Sources;

/// <summary>Where pictures come from that URLs name. Configuration section <c>Pictures:Sources</c>.</summary>
public sealed record SourceOptions
{
    /// <summary>
    /// The folder behind <c>local:///</c>, whose pictures the server's own URLs may name. Empty, the default: none.
    /// Also <c>--images</c>. <c>raw:1</c> answers with any file in it, picture or not: put nothing else there.
    /// </summary>
    public string Folder { get; init; } = "";

    /// <summary>
    /// How the sources begin that the server's own URLs may name, for example <c>https://*.example.com/</c>; <c>*</c>
    /// stands for anything but a slash, and a host without one is that host alone. Empty, the default: all that have a
    /// public address, and all of its own stores. A tenant's sources stand in management. URLs are normalized first:
    /// host in lower case, no default port, dots resolved.
    /// </summary>
    public IReadOnlyList<string> Allowed { get; init; } = [];

    /// <summary>
    /// How long fetching one may take in all, waiting for its turn and redirects included. 100 ms to 2 min; default 15
    /// s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.100", "00:02:00")]
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>
    /// Pictures that are fetched from one host for one tenant at once; further ones wait. 1 to 1,000; default 16.
    /// </summary>
    [Range(1, 1_000)] public int PerHostMax { get; init; } = 16;

    /// <summary>
    /// Bytes of sources that are held or announced, for all tenants; further ones wait, and one tenant gets at most
    /// half. 1 MiB to 1 TiB; default 256 MiB, or an eighth of the memory where the machine or container has less than 2
    /// GiB.
    /// </summary>
    [Range(1L << 20, 1L << 40)]
    public long BytesMax { get; init; } = Math.Min(
        256L << 20, Math.Max(64L << 20, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 8));

    /// <summary>
    /// How long a host that failed several times in a row is not asked for a tenant. 10 ms to 10 min; default 10 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.010", "00:10:00")]
    public TimeSpan Rest { get; init; } = TimeSpan.FromSeconds(10);
}

/// <summary>Checks <see cref="SourceOptions"/> before the host serves.</summary>
[OptionsValidator]
internal sealed partial class SourceOptionsValidator : IValidateOptions<SourceOptions>;
