using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using Glyph = MudBlazor.Icons.Material.Outlined;

namespace Millrace.WebConsole.Layout;

/// <summary>The paths of the console and its navigation menu.</summary>
internal static class SiteMap
{
    public const string AssetsPath = "/_assets";
    public const string CircuitPath = "/_blazor";
    public const string EdgePath = "/_api";
    public const string ManagementPath = "/_management";
    public const string ThumbnailsPath = "/_thumbnails";
    public const string ManualPath = "/_manual";
    public const string SignInPath = "/sign-in";
    public const string SignOutPath = "/sign-out";
    public const string EndedNotice = "ended";
    public const string SuspendedNotice = "suspended";

    private const string OperatorRoot = "operator";

    /// <summary>The menu, in display order. The first entry for each kind of user is that user's home page.</summary>
    public static IReadOnlyList<MenuEntry> Menu { get; } =
    [
        new("Images", "Playground", "playground", Glyph.Tune, WorksOpen: true),
        new("Images", "Originals", "originals", Glyph.PhotoLibrary, WorksOpen: true),
        new("Images", "Presets", "presets", Glyph.Bookmarks),
        new("Images", "Sources and hosts", "sources", Glyph.Language),
        new("Images", "Cache", "cache", Glyph.Cached),
        new("Activity", "Usage", "usage", Glyph.BarChart, WorksOpen: true),
        new("Activity", "Jobs", "jobs", Glyph.PendingActions, WorksOpen: true),
        new("Activity", "Webhooks", "webhooks", Glyph.Webhook),
        new("Account", "API keys", "keys", Glyph.Key),
        new("Account", "URL signing", "signing", Glyph.VerifiedUser),
        new("Account", "Plan", "plan", Glyph.Sell) { NeedsPrices = true },
        new("Account", "Invoices", "invoices", Glyph.ReceiptLong) { NeedsPrices = true },
        new("Operations", "Overview", "operator", Glyph.MonitorHeart, WorksOpen: true),
        new("Operations", "Quarantine", "operator/quarantine", Glyph.GppMaybe, WorksOpen: true),
        new("Operations", "Audit log", "operator/audit", Glyph.History),
        new("Customers", "Tenants", "operator/tenants", Glyph.Groups),
        new("Customers", "Plans", "operator/plans", Glyph.Sell),
        new("Customers", "Billing", "operator/billing", Glyph.Payments),
    ];

    /// <summary>
    /// Returns whether a path below <c>/console</c> belongs to the console. Any other path can be an image URL.
    /// </summary>
    /// <param name="accept">The Accept header, which shows that a person has typed the address.</param>
    public static bool Contains(PathString path, string accept)
    {
        if (path.Value is null or "" or "/" || IsForwarded(path)) return true;
        if (accept.StartsWith("text/html", StringComparison.Ordinal) && !path.Value.Contains(':')) return true;
        return IsBelow(path, AssetsPath, ManualPath, CircuitPath, SignInPath, SignOutPath)
            || (FindEntry(path) is not null && !path.Value.Contains('.', StringComparison.Ordinal));
    }

    /// <summary>Returns whether requests for a path are forwarded to an API.</summary>
    public static bool IsForwarded(PathString path) => IsBelow(path, EdgePath, ManagementPath, ThumbnailsPath);

    /// <summary>Returns the most specific menu entry that a path or a route template belongs to.</summary>
    public static MenuEntry? FindEntry(PathString path) =>
        Menu.Where(entry => path.StartsWithSegments("/" + entry.Path)).MaxBy(entry => entry.Path.Length);

    /// <summary>Returns the relative URL of the sign-in page.</summary>
    /// <param name="next">The relative URL to open after signing in, or an empty string.</param>
    public static string GetSignInUrl(string next, string? notice = null) => QueryHelpers.AddQueryString(
        SignInPath[1..],
        new Dictionary<string, string?> { ["next"] = next.Length > 0 ? next : null, ["notice"] = notice });

    /// <summary>Returns the requested page if it is for this kind of user, and otherwise the home page.</summary>
    public static string GetDestination(string? next, bool isOperator)
    {
        var home = GetHome(isOperator);
        if (next is null || next.AsSpan().ContainsAnyExceptInRange('!', '~')) return home;
        var path = next.Split('?')[0];
        var canLeaveConsole = Uri.UnescapeDataString(path).AsSpan().ContainsAny('.', '\\');
        if (canLeaveConsole) return home;
        var entry = FindEntry(new PathString("/" + path));
        return entry?.IsForOperators == isOperator ? next : home;
    }

    public static string GetHome(bool isOperator) => Menu.First(entry => entry.IsForOperators == isOperator).Path;

    private static bool IsBelow(PathString path, params string[] roots) =>
        roots.Any(root => path.StartsWithSegments(root));

    /// <summary>An entry of the navigation menu.</summary>
    /// <param name="WorksOpen">Whether the page exists on a server without API keys.</param>
    internal sealed record MenuEntry(string Group, string Title, string Path, string Icon, bool WorksOpen = false)
    {
        /// <summary>Whether the menu omits the page for a site that pays nothing.</summary>
        public bool NeedsPrices { get; init; }

        public bool IsForOperators => Path.StartsWith(OperatorRoot, StringComparison.Ordinal);
    }
}
