namespace Millrace.Tidy.Tests;

/// <summary>The limits and names that the repository rules enforce. Explain any change in a decision record.</summary>
internal static class Conventions
{
    public const int FileLinesMax = 400;
    public const int LineColumnsMax = 120;
    public const int MethodLinesMax = 70;

    /// <summary>Only this project may reference the packages that decode pixels.</summary>
    public const string PixelProject = "Millrace.Kernel";

    /// <summary>The name prefix of the packages that decode pixels.</summary>
    public const string PixelPackages = "NetVips";

    /// <summary>The top-level directories that the rules apply to. The dependency rules apply only to src.</summary>
    public static IReadOnlyList<string> CodeDirectories { get; } =
        ["src", "clients", "tests", "bench", "fuzz", "drills"];

    /// <summary>The names of generated directories, which the rules ignore.</summary>
    public static IReadOnlyList<string> GeneratedDirectories { get; } =
        ["artifacts", "bin", "obj", "node_modules", ".git", ".vs", "data", "out", "TestResults", "Migrations"];

    /// <summary>The allowed dependencies of every project under src.</summary>
    public static IReadOnlyDictionary<string, AllowedDependencies> ProjectDependencies { get; } =
        new Dictionary<string, AllowedDependencies>
        {
            ["Millrace"] = new(["Millrace.Hosting", "Millrace.Client"], BuiltBeside: ["Millrace.Kernel"]),
            ["Millrace.Hosting"] = new(
            ["Millrace.Edge", "Millrace.Worker", "Millrace.Webhooks", "Millrace.Management", "Millrace.Billing",
                "Millrace.Queue", "Millrace.Storage", "Millrace.Ledger", "Millrace.Metering", "Millrace.Configuration",
                "Millrace.WebConsole"], []),
            ["Millrace.WebConsole"] = new(
                ["Millrace.Client", "Millrace.Urls", "Millrace.Configuration", "Millrace.Core"], []),
            ["Millrace.Edge"] = new(
            ["Millrace.Outbound", "Millrace.Identity", "Millrace.Web", "Millrace.Urls", "Millrace.Configuration",
                "Millrace.Originals", "Millrace.Core"], []),
            ["Millrace.Management"] = new(
                ["Millrace.Web", "Millrace.Urls", "Millrace.Configuration", "Millrace.Core"], []),
            ["Millrace.Worker"] = new(["Millrace.Configuration", "Millrace.Core"], []),
            ["Millrace.Webhooks"] = new(["Millrace.Outbound", "Millrace.Configuration", "Millrace.Core"], []),
            ["Millrace.Billing"] = new(["Millrace.Originals", "Millrace.Configuration", "Millrace.Core"], []),
            ["Millrace.Identity"] = new(["Millrace.Configuration", "Millrace.Core"], []),
            ["Millrace.Outbound"] = new(["Millrace.Configuration", "Millrace.Core"], []),
            ["Millrace.Ledger"] = new(["Millrace.Sqlite", "Millrace.Configuration", "Millrace.Core"], []),
            ["Millrace.Metering"] = new(["Millrace.Configuration", "Millrace.Core"], []),
            ["Millrace.Queue"] = new(["Millrace.Sqlite", "Millrace.Configuration", "Millrace.Core"], []),
            ["Millrace.Storage"] = new(["Millrace.Sqlite", "Millrace.Configuration", "Millrace.Core"], []),
            ["Millrace.Originals"] = new(["Millrace.Core"], [], Packages: false),
            ["Millrace.Web"] = new(["Millrace.Core"], []),
            ["Millrace.Configuration"] = new([], [], Packages: false),
            ["Millrace.Sqlite"] = new([], []),
            ["Millrace.Core"] = new(["Millrace.Imaging"], [], Packages: false),
            ["Millrace.Kernel"] = new(["Millrace.Imaging", "Millrace.Jpeg", "Millrace.Webp"], []),
            ["Millrace.Webp"] = new([], [], Packages: false),
            ["Millrace.Jpeg"] = new(["Millrace.Imaging"], [], Packages: false),
            ["Millrace.Urls"] = new(["Millrace.Imaging"], [], Packages: false),
            ["Millrace.Imaging"] = new(["Millrace.Primitives"], [], Packages: false),
            ["Millrace.Primitives"] = new([], [], Packages: false),
        };

    /// <summary>The suites of <c>./dev test</c> that run test projects.</summary>
    public static IReadOnlyList<string> Suites { get; } = ["quick", "engines", "e2e"];

    /// <summary>Directory names that describe a kind of type instead of a feature.</summary>
    public static IReadOnlyList<string> FolderNamesForbidden { get; } =
        ["Interfaces", "Services", "Helpers", "Common", "Utils"];

    /// <summary>Type name suffixes that carry no meaning.</summary>
    public static IReadOnlyList<string> TypeEndingsForbidden { get; } =
        ["Helper", "Helpers", "Util", "Utils", "Impl"];
}

/// <summary>The allowed dependencies of a project.</summary>
/// <param name="References">Projects whose types the project may use.</param>
/// <param name="BuiltBeside">Projects that are built with the project but whose types it must not use.</param>
/// <param name="Packages">Whether the project may reference packages.</param>
internal sealed record AllowedDependencies(
    IReadOnlyList<string> References, IReadOnlyList<string> BuiltBeside, bool Packages = true);
