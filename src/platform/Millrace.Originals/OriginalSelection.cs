using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using Millrace.Core.Originals;

namespace Millrace.Originals;

/// <summary>One path, or all paths in a folder, in any Unicode form.</summary>
/// <param name="text">A path, or a folder with its final slash.</param>
public sealed class OriginalSelection(string text)
{
    private const int PageSize = 1_000;

    /// <summary>The path or folder in its composed form.</summary>
    public string Text { get; } = OriginalPath.Normalize(text);

    /// <summary>Names the selection in object keys, which never contain a path.</summary>
    public string Hash => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Text)));

    /// <summary>Returns every selection that matches a path: its folders, and then the path itself.</summary>
    public static IEnumerable<OriginalSelection> GetAllOf(string path) =>
        from end in Enumerable.Range(1, path.Length)
        where end == path.Length || path[end - 1] == '/'
        select new OriginalSelection(path[..end]);

    public bool Matches(string path)
    {
        var composed = OriginalPath.Normalize(path);
        return Text.EndsWith('/') ? composed.StartsWith(Text, StringComparison.Ordinal) : composed == Text;
    }

    /// <summary>Returns whether a path can match both selections.</summary>
    public bool Overlaps(OriginalSelection other) => Matches(other.Text) || other.Matches(Text);

    /// <summary>Lists the selected originals, followed by the selected entries of the trash.</summary>
    public async IAsyncEnumerable<ErasedFile> ListAsync(
        OriginalLibrary library, string tenant, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // Every Unicode form of the selected paths starts with this text.
        var prefix = string.Concat(Text.TakeWhile(char.IsAscii));
        string? after = null;
        do
        {
            var page = await library.ListAsync(tenant, new(prefix, after, PageSize), cancellationToken);
            foreach (var original in page.Originals.Where(each => Matches(each.Path))) yield return new(original, null);
            after = page.Next;
        }
        while (after is not null);
        await foreach (var entry in library.Trash.ListAllAsync(tenant, cancellationToken))
        {
            if (Matches(entry.Original.Path)) yield return new(entry.Original, entry.Id);
        }
    }
}
