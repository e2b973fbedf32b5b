using System.Collections.ObjectModel;
using Millrace.Core.Identity;
using Millrace.Urls;

namespace Millrace.Edge.Conversion;

/// <summary>Selects the presets that an API request can name.</summary>
internal sealed class CallerPresets(ImageUrlRules server, SiteTenant site)
{
    private const string TenantHint = " Pictures:Url:Presets applies only to the tenant in Pictures:Site. Add the "
        + "preset in the console, or with 'millrace presets put'.";

    /// <summary>Returns the tenant's presets, the server's if API keys are disabled, or both for the site.</summary>
    public IReadOnlyDictionary<string, string> Get(in Caller caller)
    {
        var own = caller.Extras?.Presets ?? ReadOnlyDictionary<string, string>.Empty;
        if (!UsesSettings(caller)) return own;
        return own.Count == 0 ? server.Presets : server.AddPresets(own).Presets;
    }

    /// <summary>Adds to the error for an unknown preset that the server's presets were not searched.</summary>
    public Problem AddHint(Problem problem, in Caller caller) =>
        problem.Allowed == ImageUrlError.ExistingPreset && !UsesSettings(caller)
            ? problem with { Detail = problem.Detail + TenantHint }
            : problem;

    private bool UsesSettings(in Caller caller) => caller.Key is null || caller.Tenant == site.Id;
}
