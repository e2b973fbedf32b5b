using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Dialects;

/// <summary>Runs third-party URL builders. Each method returns one URL for each JSON request.</summary>
internal static class UrlBuilders
{
    public static string Folder { get; } =
        Path.Combine(TestFiles.Root, "tests/Millrace.Servers.Tests/Dialects/builders");

    public static Task<string[]> ThumborLiteAsync(string key, IEnumerable<string> requests) =>
        RunAsync("node", "thumbor-lite.mjs", [key, .. requests]);

    public static Task<string[]> LibthumborAsync(string key, IEnumerable<string> requests) =>
        RunAsync("/usr/bin/python3", "build_libthumbor.py", [key, .. requests]);

    /// <summary>Runs one of the builders in frameworks.mjs, with parameters in JSON.</summary>
    public static Task<string[]> FrameworkAsync(string builder, IEnumerable<(string Source, string Json)> requests) =>
        RunAsync("node", "frameworks.mjs", requests
            .Select(each => $$"""{"builder":"{{builder}}","source":"{{each.Source}}","parameters":{{each.Json}} }""")
            .Prepend(QueryDialectServer.Token));

    private static async Task<string[]> RunAsync(string program, string script, IEnumerable<string> arguments)
    {
        var result = await ChildProcess.RunAsync(new(program, [Path.Combine(Folder, script), .. arguments]));
        return result.EnsureSuccess($"{script}, which needs python3-libthumbor and 'npm ci --prefix {Folder}',")
            .Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }
}
