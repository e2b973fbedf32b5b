using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Tests.Dialects;

/// <summary>Runs third-party URL builders. Each method returns one URL for each JSON request.</summary>
internal static class UrlBuilders
{
    private static readonly string Folder = Path.Combine(TestFiles.Root, "tests/Millrace.Tests/Dialects/builders");

    public static Task<string[]> ThumborLiteAsync(string key, IEnumerable<string> requests) =>
        RunAsync("node", "thumbor-lite.mjs", [key, .. requests]);

    public static Task<string[]> LibthumborAsync(string key, IEnumerable<string> requests) =>
        RunAsync("/usr/bin/python3", "build_libthumbor.py", [key, .. requests]);

    public static Task<string[]> UnpicAsync(IEnumerable<string> requests) => RunAsync("node", "unpic.mjs", requests);

    private static async Task<string[]> RunAsync(string program, string script, IEnumerable<string> arguments)
    {
        var result = await ChildProcess.RunAsync(new(program, [Path.Combine(Folder, script), .. arguments]));
        return result.EnsureSuccess($"{script}, which needs python3-libthumbor and 'npm ci --prefix {Folder}',")
            .Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }
}
