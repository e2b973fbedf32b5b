namespace Millrace.Urls.Mounting;

/// <summary>Where the signing pairs, presets and sources of an image URL are configured.</summary>
public enum UrlModel
{
    /// <summary>There is nothing to confuse them with, as on a server without API keys.</summary>
    Only,

    /// <summary>In the settings. The URL names no tenant, and the server has no site.</summary>
    Server,

    /// <summary>In the settings, and the site adds its pairs, presets and originals.</summary>
    Site,

    /// <summary>In the account of the tenant that the URL's prefix or host name selects.</summary>
    Tenant,
}

/// <summary>
/// The sentences that an error adds about its URL's model. Anyone can read them, so they contain no configured value.
/// Each has a leading space, or is empty.
/// </summary>
public static class UrlModelHints
{
    /// <summary>The reason that an unsigned URL cannot name an original.</summary>
    public const string SignatureRequired = "This original is not published. Sign the URL, or publish its directory "
        + "with a dialect whose base URL is like original:///public/. A URL that names no tenant also needs "
        + "Pictures:Site.";

    /// <summary>The reason that a URL cannot name a source outside its mount.</summary>
    public const string OutsideMount = "The source is not in the list of allowed sources. It must be under the "
        + "dialect's base URL, or in the dialect's Sources.";

    private const string ServerUrl = " The URL names no tenant, and Pictures:Site is not set, so";
    private const string TenantUrl = " The URL names a tenant by its /t/ prefix or its host name, so";
    private const string SelectTenant = "set Pictures:Site to the tenant, or begin the path with /t/TENANT_ID.";

    public static string ExplainSignature(this UrlModel model) => model switch
    {
        UrlModel.Server => $"{ServerUrl} only the pairs in the settings apply. To use a pair from the console or from "
            + $"'millrace signing-pairs', {SelectTenant}",
        UrlModel.Site => " The pairs in the console and in the settings apply. An unsigned URL needs "
            + "Pictures:AllowUnsigned.",
        UrlModel.Tenant => $"{TenantUrl} Pictures:SigningPairs and Pictures:AllowUnsigned do not apply. Use a pair "
            + "from the console or from 'millrace signing-pairs'.",
        _ => "",
    };

    public static string ExplainSources(this UrlModel model) => model switch
    {
        UrlModel.Server or UrlModel.Site => " The settings apply to this URL, not the sources in the console. A "
            + "directory or bucket must be enabled in Pictures:Sources, and every source must match "
            + "Pictures:Sources:Allowed and the dialect's list, if they are set.",
        UrlModel.Tenant => $"{TenantUrl} Pictures:Sources:Allowed does not apply. Add the source in the console, or "
            + "with 'millrace sources add' or 'millrace originals directories add'.",
        _ => "",
    };

    public static string ExplainPresets(this UrlModel model) => model switch
    {
        UrlModel.Server => $"{ServerUrl} only Pictures:Url:Presets applies. To use a preset from the console or from "
            + $"'millrace presets', {SelectTenant}",
        UrlModel.Site => " Add the preset in the console or to Pictures:Url:Presets.",
        UrlModel.Tenant => $"{TenantUrl} Pictures:Url:Presets does not apply. Add the preset in the console, or with "
            + "'millrace presets put'.",
        _ => "",
    };
}
