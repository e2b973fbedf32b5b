namespace Millrace.Core.Identity;

/// <summary>
/// The tenant in <c>Pictures:Site</c>, to which the server's own URLs belong. On a single server, the edge and the
/// management service share one instance.
/// </summary>
public sealed class SiteTenant(string setting)
{
    /// <summary>The tenant's ID, or null if there is no site. A single server replaces a name at startup.</summary>
    public string? Id { get; set; } = setting.Length == 0 ? null : setting;
}
