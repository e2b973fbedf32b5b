using Millrace.Core.Originals;
using Millrace.Originals;

namespace Millrace.Edge.Originals;

/// <summary>
/// Decides when a path that names no original stands for its composed form (NFC), under which an import stores it. If
/// both forms are stored, no request may reach the second one because an earlier attempt has removed the first.
/// </summary>
internal sealed class PathFallback(TenantOriginals originals, CancellationToken cancellationToken)
{
    /// <summary>Returns the path of the original that a read would return, or else the given path.</summary>
    public async Task<string> ResolveAsync(string path)
    {
        if (OriginalPath.Normalize(path) == path) return path;
        return (await originals.ResolveAsync(path, cancellationToken))?.Stored.Path ?? path;
    }

    public async Task<string> ResolveDeletionAsync(string path, WriteConditions conditions)
    {
        var resolved = await ResolveAsync(path);
        return resolved == path || await MayBeRetryAsync(path, conditions.IfMatch) ? path : resolved;
    }

    /// <summary>Returns the path to move in place of a missing source. A retry finds its target in use.</summary>
    public async Task<string?> FindSourceAsync(MoveOriginalRequest move)
    {
        if (move.Overwrite) return null;
        var source = await originals.ResolveAsync(OriginalPath.FromSource(move.Source)!, cancellationToken);
        return source?.Stored.Path == move.Path ? null : source?.Stored.Path;
    }

    /// <summary>Returns the prefix to list. Later pages keep the form of the first one.</summary>
    public async Task<string> ResolvePrefixAsync(string prefix, string? after)
    {
        var composed = OriginalPath.Normalize(prefix);
        if (composed == prefix) return prefix;
        if (after is not null) return after.StartsWith(composed, StringComparison.Ordinal) ? composed : prefix;
        var exact = await originals.ListAsync(new(prefix, null, 1), cancellationToken);
        return exact.Originals.Count > 0 ? prefix : composed;
    }

    private async Task<bool> MayBeRetryAsync(string path, IReadOnlyList<string>? ifMatch)
    {
        var query = new TrashQuery(path);
        do
        {
            var page = await originals.ListTrashAsync(query, cancellationToken);

            // Without a trash, only an ETag shows which original the client means.
            if (page.Keep == TimeSpan.Zero) return ifMatch is null;
            var deleted = page.Entries.Select(entry => entry.Original).Where(original => original.Path == path);
            if (deleted.Any(original => ifMatch is null || WriteConditions.Matches(ifMatch, original))) return true;
            query = query with { After = page.Next };
        }
        while (query.After is not null);
        return false;
    }
}
