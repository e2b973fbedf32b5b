using System.ComponentModel;

namespace Millrace.Core.Api;

/// <summary>A tenant's named transforms.</summary>
public sealed record PresetsForm
{
    [Description("Maps each preset name to a query string in the format used by the images:convert endpoint. "
        + "At most 100 presets are allowed.")]
    public required IReadOnlyDictionary<string, string> Presets { get; init; }
}
