using System.ComponentModel;

namespace Millrace.Core.Api;

/// <summary>A tenant's named transforms.</summary>
public sealed record PresetsForm
{
    [Description("Maps each preset name to URL options, such as rs:fill:300:200/q:70, or to a query string of the "
        + "images:convert endpoint. At most 100 presets are allowed.")]
    public required IReadOnlyDictionary<string, string> Presets { get; init; }

    [Description("The presets in the server's settings, if they apply to the tenant. Ignored in a request.")]
    public IReadOnlyDictionary<string, string>? FromSettings { get; init; }
}
