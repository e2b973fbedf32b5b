using System.Collections.ObjectModel;
using Millrace.Core.Identity;
using Millrace.Urls;

namespace Millrace.Edge.Conversion;

/// <summary>Selects the presets that an API request can name.</summary>
internal static class CallerPresets
{
    /// <summary>Returns the tenant's presets, or the server's presets if API keys are disabled.</summary>
    public static IReadOnlyDictionary<string, string> Get(in Caller caller, ImageUrlRules server) =>
        caller.Key is null ? server.Presets : caller.Extras?.Presets ?? ReadOnlyDictionary<string, string>.Empty;
}
