using Millrace.Convert;

namespace Millrace.StoredOriginals;

/// <summary>Warns if a prefix such as <c>shoes</c> also matches <c>shoes-archive/</c>.</summary>
internal static class PrefixWarning
{
    public const string CannotList = "The API key cannot list the folders that the prefix matches.";

    /// <summary>Returns a warning, or null if the prefix matches no more than the folder of that name.</summary>
    /// <param name="paths">The paths that start with the prefix.</param>
    public static async Task<string?> FindAsync(string prefix, IAsyncEnumerable<string> paths, CancellationToken cancel)
    {
        if (prefix.EndsWith('/')) return null;
        var entries = await paths
            .Select(path => path.IndexOf('/', prefix.Length) is >= 0 and var end ? path[..(end + 1)] : path)
            .Distinct().ToListAsync(cancel);

        // A prefix that matches only files, such as IMG_, was not meant as a folder.
        if (!entries.Exists(entry => entry.EndsWith('/'))) return null;
        List<string> others = [.. entries.Where(entry => entry != prefix + "/").OrderBy(entry => !entry.EndsWith('/'))];
        return others.Count == 0 ? null : $"The prefix also matches {Report.ListNames(others)}.";
    }

    public static void Print(string prefix, string warning) =>
        Console.Error.WriteLine($"millrace: warning: {warning} To delete one folder, use --prefix '{prefix}/'.");
}
