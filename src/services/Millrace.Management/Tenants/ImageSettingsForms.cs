using System.ComponentModel;
using Millrace.Core.Identity;

namespace Millrace.Management.Tenants;

/// <summary>The origins from which a tenant's source images may be fetched.</summary>
internal sealed record SourcesForm
{
    [Description("Origins from which source images may be fetched. At most 100.")]
    public required IReadOnlyList<SourceForm> Sources { get; init; }
}

/// <summary>The API representation of an <see cref="AllowedSource"/>.</summary>
internal sealed record SourceForm
{
    [Description("URL scheme: https or http.")]
    public required string Scheme { get; init; }

    [Description("Lowercase ASCII host name. A leading dot matches all subdomains.")]
    public required string Host { get; init; }

    [Description("Port, from 1 to 65535. Omit to use the scheme's default port.")]
    public int? Port { get; init; }
}

/// <summary>A tenant's named transforms.</summary>
internal sealed record PresetsForm
{
    [Description("Maps each preset name to a query string in the format used by the images:convert endpoint. "
        + "At most 100 presets are allowed.")]
    public required IReadOnlyDictionary<string, string> Presets { get; init; }
}

/// <summary>The host names that serve a tenant's images.</summary>
internal sealed record HostsForm
{
    [Description("Lowercase domain names that serve the tenant's images. At most 20. "
        + "A name can belong to only one tenant.")]
    public required IReadOnlyList<string> Hosts { get; init; }
}

/// <summary>The directories in the operator's storage from which a tenant may load source images.</summary>
internal sealed record OriginalsForm
{
    [Description("Source image directories (at most 20). Each must have the form "
        + SourceDirectories.FormatDescription + ".")]
    public required IReadOnlyList<string> Originals { get; init; }
}

/// <summary>A tenant's settings for serving images by URL.</summary>
internal sealed record PicturesForm
{
    [Description("Whether unsigned URLs are accepted. If true, anyone can request any image from the tenant's "
        + "sources.")]
    public required bool Unsigned { get; init; }

    [Description("URL of the image to serve when the requested image is unavailable. Omit for no fallback.")]
    public string? Fallback { get; init; }
}
