using System.ComponentModel;
using Millrace.Core.Identity;

namespace Millrace.Core.Api;

/// <summary>The origins from which a tenant's source images may be fetched.</summary>
public sealed record SourcesForm
{
    [Description("Origins from which source images may be fetched. At most 100.")]
    public required IReadOnlyList<SourceForm> Sources { get; init; }
}

/// <summary>The API representation of an <see cref="AllowedSource"/>.</summary>
public sealed record SourceForm
{
    [Description("URL scheme: https or http.")]
    public required string Scheme { get; init; }

    [Description("Lowercase ASCII host name. A leading dot matches all subdomains.")]
    public required string Host { get; init; }

    [Description("Port, from 1 to 65535. Omit to use the scheme's default port.")]
    public int? Port { get; init; }
}
