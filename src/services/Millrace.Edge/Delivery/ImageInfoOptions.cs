using Millrace.Urls;

namespace Millrace.Edge.Delivery;

/// <summary>
/// Settings for <c>/info</c> URLs, which return image metadata. Configuration section: <c>Pictures:Info</c>.
/// </summary>
public sealed record ImageInfoOptions
{
    public const string Section = "Pictures:Info";

    /// <summary>
    /// Whether <c>/info</c> URLs are served. This setting does not affect <c>POST /v1/images:info</c>. Default: true,
    /// except for URLs to which <c>Pictures:Url:OnlyPresets</c> applies.
    /// </summary>
    public bool? Enabled { get; init; }

    /// <summary>
    /// Whether signed <c>/info</c> URLs return location data, such as GPS coordinates. Unsigned ones return it only if
    /// their dialect's <c>Options</c> also list <c>info</c>. Default: false.
    /// </summary>
    public bool Location { get; init; }

    internal bool IsEnabled(ImageUrlRules rules) => Enabled ?? !rules.OnlyPresets;
}
