using Millrace.Hosting.Roles;
using Millrace.Worker.Pool;

namespace Millrace.Hosting.SingleServer;

/// <summary>What the command line of <c>serve</c> says.</summary>
internal sealed record ServeArguments
{
    public required string Urls { get; init; }

    public string? MetricsUrls { get; init; }

    public required DirectoryInfo Data { get; init; }

    /// <summary>JSON with settings, below those of the folder; null: none.</summary>
    public FileInfo? SettingsFile { get; init; }

    public bool Open { get; init; }

    public DirectoryInfo? Images { get; init; }

    public int? Kernels { get; init; }

    public SandboxDemand Sandbox { get; init; }

    public bool JsonLog { get; init; }

    /// <summary>Why it cannot be served so, as a sentence that says what to do; null when it can.</summary>
    public string? Refusal() => Loopback.Refusal(Urls, Open);
}
