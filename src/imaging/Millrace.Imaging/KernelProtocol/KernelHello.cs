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
    private const char ProblemMark = '!';

    /// <summary>The optional codecs that are installed but disabled, each with the reason.</summary>
    public IReadOnlyList<string> CodecProblems { get; init; } = [];

    /// <summary>
    /// Returns the status as text: the build, followed by one line per missing sandbox mechanism and disabled codec.
    /// </summary>
    public string ToText() =>
        string.Join('\n', [Build, .. Missing, .. CodecProblems.Select(problem => ProblemMark + problem)]);

    /// <summary>Parses the output of <see cref="ToText"/>.</summary>
    public static KernelHello Parse(string text)
    {
        var lines = text.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        var isProblem = lines.Skip(1).ToLookup(line => line[0] == ProblemMark);
        return new KernelHello(lines.Length > 0 ? lines[0] : "unknown", [.. isProblem[false]])
        {
            CodecProblems = [.. isProblem[true].Select(line => line[1..])],
        };
    }
}
