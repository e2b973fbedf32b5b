namespace Millrace.Imaging.KernelProtocol;

/// <summary>
/// The status that a kernel reports after warm-up and sandboxing. The worker verifies the sandbox in /proc where
/// possible.
/// </summary>
/// <param name="Build">
/// The kernel and libvips versions. Crashes are recorded per build, because a newer decoder may handle an image that
/// crashed an older one.
/// </param>
/// <param name="Missing">The sandbox mechanisms that could not be enabled, each with the reason.</param>
public sealed record KernelHello(string Build, IReadOnlyList<string> Missing)
{
    /// <summary>Returns the status as text: the build, followed by one line per missing sandbox mechanism.</summary>
    public string ToText() => string.Join('\n', [Build, .. Missing]);

    /// <summary>Parses the output of <see cref="ToText"/>.</summary>
    public static KernelHello Parse(string text)
    {
        var lines = text.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return new KernelHello(lines.Length > 0 ? lines[0] : "unknown", [.. lines.Skip(1)]);
    }
}
