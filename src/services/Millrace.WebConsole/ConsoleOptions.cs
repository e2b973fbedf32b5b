using System.ComponentModel.DataAnnotations;

namespace Millrace.WebConsole;

/// <summary>Settings for the web console. Configuration section: <c>WebConsole</c>.</summary>
public sealed record ConsoleOptions
{
    public const string Section = "WebConsole";

    /// <summary>
    /// Whether <c>millrace serve</c> and <c>millrace manage</c> serve the console at <c>/console</c>. Default: true.
    /// </summary>
    public bool Enabled { get; init; } = true;

    /// <summary>
    /// Maximum number of browser tabs that tenants can connect to one process. Operators have a separate limit of the
    /// same size. One tenant or operator can use a tenth. Range: 10 to 10,000. Default: 200.
    /// </summary>
    [Range(10, 10_000)]
    public int ConnectionsMax { get; init; } = 200;

    /// <summary>Maximum duration of a session after sign-in. Range: 1 min to 30 days. Default: 12 hours.</summary>
    [Range(typeof(TimeSpan), "00:01:00", "30.00:00:00")]
    public TimeSpan SessionLifetime { get; init; } = TimeSpan.FromHours(12);

    /// <summary>
    /// Interval at which an open tab checks that its credential is still valid. Range: 1 s to 5 min. Default: 5 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:01", "00:05:00")]
    public TimeSpan RecheckInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Directory of the site that <c>./dev docs</c> generates, relative to the program. The console links to the site
    /// if the directory exists, as it does in every package. Default: <c>manual</c>.
    /// </summary>
    public string ManualDirectory { get; init; } = "manual";

    /// <summary>
    /// Client ID of the console at the issuer in <c>Management:Oidc:Issuer</c>. Register
    /// <c>https://HOST/console/sign-in/oidc/callback</c> as its redirect URI. Default: empty (no single sign-on).
    /// </summary>
    public string OidcClientId { get; init; } = "";

    /// <summary>Path of a file that contains the OIDC client secret. Default: empty (a public client).</summary>
    public string OidcClientSecretFile { get; init; } = "";

    /// <summary>OIDC scopes to request in addition to <c>openid</c>, separated by spaces. Default: none.</summary>
    public string OidcScopes { get; init; } = "";

    /// <summary>Returns the full path of the manual, or null if it is not installed.</summary>
    internal string? FindManual() =>
        Path.GetFullPath(ManualDirectory, AppContext.BaseDirectory) is var path
        && File.Exists(Path.Combine(path, "index.html"))
            ? path
            : null;
}
