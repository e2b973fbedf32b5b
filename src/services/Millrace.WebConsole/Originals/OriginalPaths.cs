using Millrace.WebConsole.Api;

namespace Millrace.WebConsole.Originals;

/// <summary>Builds the API paths of originals, and looks up which paths are in use.</summary>
internal static class OriginalPaths
{
    public static string GetApiPath(string path) =>
        "v1/originals/" + string.Join('/', path.Split('/').Select(Uri.EscapeDataString));

    public static string GetSource(string path) => "original:///" + path;

    public static string GetListPath(string prefix, int limit) =>
        FormattableString.Invariant($"v1/originals?prefix={Uri.EscapeDataString(prefix)}&limit={limit}");

    // A path sorts before all longer paths that start with it, so one entry is enough.
    public static async Task<bool> ExistsAsync(ApiConnection edge, string path, CancellationToken token) =>
        (await edge.GetAsync<OriginalPageDto>(GetListPath(path, 1), token)).Originals.Any(each => each.Path == path);
}
