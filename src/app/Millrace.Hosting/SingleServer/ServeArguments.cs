using Millrace.Hosting.Imgproxy;
using Millrace.Hosting.Roles;
using Millrace.Worker.Pool;

namespace Millrace.Hosting.SingleServer;

/// <summary>The command-line arguments of <c>millrace serve</c>.</summary>
internal sealed record ServeArguments
{
    public required string Urls { get; init; }

    public string? AdminUrls { get; init; }

    public string? MetricsUrls { get; init; }

    public required DirectoryInfo Data { get; init; }

    /// <summary>An optional JSON settings file. The data directory's settings file takes precedence over it.</summary>
    public FileInfo? SettingsFile { get; init; }

    /// <summary>Whether to use the directory's object store even if it is missing or is another store.</summary>
    public bool AcceptsStore { get; init; }

    public bool Open { get; init; }

    public DirectoryInfo? Images { get; init; }

    public string? Dialect { get; init; }

    public int? Kernels { get; init; }

    public SandboxRequirement Sandbox { get; init; }

    public bool JsonLog { get; init; }

    /// <summary>Adds the options that affect image URLs, which both the edge and management need.</summary>
    public void AddUrlSettings(Dictionary<string, string?> settings)
    {
        if (Images is { } images) settings[SourceStores.FolderSetting] = images.FullName;
        if (Dialect is { } dialect) settings[UrlRules.DialectSetting] = dialect;
    }

    /// <summary>Returns an error message if the listen URLs are not allowed; otherwise, null.</summary>
    public string? Validate() => Loopback.Validate(Urls, Open) ?? (AdminUrls, Open) switch
    {
        (null, _) => null,
        (_, true) => "--admin-urls cannot be combined with --open, which disables the admin API.",
        ({ } urls, _) => Loopback.Validate(urls, open: false, "--admin-urls"),
    };
}
