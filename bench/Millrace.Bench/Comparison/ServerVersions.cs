using Millrace.Engines;
using Millrace.Harness.Hosts;

namespace Millrace.Bench.Comparison;

/// <summary>Asks the compared programs for their versions, which also shows that they can run.</summary>
internal static class ServerVersions
{
    // The comparison sets the variables of this version. It also rules out Millrace's own imgproxy executable.
    private const int ImgproxyMajorMin = 4;

    /// <param name="imgproxy">The path of imgproxy's executable, or null.</param>
    /// <exception cref="ComparisonException">A program cannot run, or is not imgproxy.</exception>
    public static async Task<string> ReadAsync(BenchPaths paths, bool hasSharp, string? imgproxy)
    {
        List<string> versions = [$"Millrace {await AskAsync(paths.Service, "--version")}"];
        if (hasSharp) versions.Add($"sharp {await AskAsync("node", paths.SharpServer, "--version")}");
        if (imgproxy is not null) versions.Add($"imgproxy {await AskImgproxyAsync(imgproxy)}");
        return string.Join(", ", versions);
    }

    private static async Task<string> AskImgproxyAsync(string program)
    {
        var text = await AskAsync(program, "version");
        return Version.TryParse(text.Split('-')[0], out var version) && version.Major >= ImgproxyMajorMin
            ? text
            : throw new ComparisonException(
                $"--imgproxy needs imgproxy {ImgproxyMajorMin} or later, but '{program} version' printed '{text}'.");
    }

    private static async Task<string> AskAsync(string program, params string[] arguments)
    {
        try
        {
            return (await Shell.RunAsync(EngineHost.Loopback, program, arguments)).Trim();
        }
        catch (Exception exception) when (exception is InvalidOperationException or TimeoutException)
        {
            var reason = exception.GetBaseException().Message;
            throw new ComparisonException($"Cannot read the version of '{program}'. {reason}", exception);
        }
    }
}
