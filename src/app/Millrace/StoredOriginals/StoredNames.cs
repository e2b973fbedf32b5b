using System.Net;
using System.Text;
using Millrace.Client;
using Millrace.Connections;
using Millrace.Core.Originals;

namespace Millrace.StoredOriginals;

/// <summary>
/// Finds originals whose paths are spelled in another Unicode form than the user's, and names new ones. The server
/// compares paths exactly, and stores them as it receives them.
/// </summary>
/// <param name="isExact">Whether to use every path exactly as it is given.</param>
internal sealed class StoredNames(OriginalsClient originals, bool isExact, CancellationToken cancel)
{
    /// <summary>Returns the path of a new original. Paths with the same result name the same original.</summary>
    public string Normalize(string path) => isExact ? path : OriginalPath.Normalize(path);

    /// <summary>Returns a text, followed by its composed and decomposed forms if they differ.</summary>
    public IEnumerable<string> GetForms(string text) => isExact || Ascii.IsValid(text)
        ? [text]
        : new[] { text, OriginalPath.Normalize(text), OriginalPath.Decompose(text) }.Distinct();

    /// <summary>Lists the originals under every spelling of a folder, with their paths relative to it.</summary>
    public async Task<List<(Original Original, string Name)>> ListAsync(string folder)
    {
        var found = new List<(Original, string)>();
        foreach (var spelling in await GetSpellingsAsync(folder))
        {
            await foreach (var original in ListExactAsync(spelling, cancel))
                found.Add((original, original.Path[spelling.Length..]));
        }
        return found;
    }

    /// <summary>Lists the originals under one spelling of a prefix, whereas the server falls back to another.</summary>
    public IAsyncEnumerable<Original> ListExactAsync(string prefix, CancellationToken token) =>
        originals.ListAsync(prefix, token).TakeWhile(each => each.Path.StartsWith(prefix, StringComparison.Ordinal));

    /// <summary>With exact names, rejects a path in whose place the server would use the composed form.</summary>
    /// <exception cref="RequestRejectedException">No original has exactly this path.</exception>
    public async Task RejectFallbackAsync(string path)
    {
        if (!isExact || OriginalPath.Normalize(path) == path) return;
        if (await originals.FindAsync(path, cancel) is null)
            throw new RequestRejectedException($"No original has exactly the path '{path}'.");
    }

    /// <summary>Returns the original that has a path in any form, preferably the given one.</summary>
    public async Task<Original?> FindAsync(string path)
    {
        foreach (var spelling in await GetSpellingsAsync(path))
        {
            if (await originals.FindAsync(spelling, cancel) is { } original) return original;
        }
        return null;
    }

    /// <summary>Returns the spelling under which a path is stored or, if it is new, should be stored.</summary>
    /// <returns>Null if that depends on a listing, which the API key does not allow.</returns>
    public async Task<string?> ResolveAsync(string path)
    {
        try
        {
            return GetForms(path).Count() == 1 ? path : (await FindAsync(path))?.Path ?? Normalize(path);
        }
        catch (MillraceException exception) when (exception.StatusCode == HttpStatusCode.Forbidden)
        {
            return null;
        }
    }

    /// <summary>Of the stored spellings of a path, returns the given one, or else the composed one.</summary>
    public Original? Choose(IEnumerable<Original> spellings, string path) =>
        spellings.MinBy(each => (each.Path != path, each.Path != Normalize(path)));

    /// <summary>
    /// Returns the spellings that a path or a prefix can have on the server, starting with the given one. Each segment
    /// can have its own form, as in a typed folder that contains files from macOS.
    /// </summary>
    public async Task<List<string>> GetSpellingsAsync(string path)
    {
        List<string> spellings = [""];
        var segments = path.Split('/');
        foreach (var segment in segments[..^1])
        {
            spellings = [.. spellings.SelectMany(start => GetForms(segment + "/").Select(form => start + form))];
            if (spellings.Count > 1)
                spellings = await spellings.ToAsyncEnumerable().Where(HasAsync).ToListAsync(cancel);
        }
        return [.. spellings.SelectMany(start => GetForms(segments[^1]).Select(form => start + form))];
    }

    private ValueTask<bool> HasAsync(string prefix, CancellationToken token) =>
        ListExactAsync(prefix, token).AnyAsync(token);
}
