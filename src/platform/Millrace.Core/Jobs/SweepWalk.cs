using Millrace.Core.Objects;

namespace Millrace.Core.Jobs;

/// <summary>
/// Walks over folders that each tenant has below a prefix, whose keys begin with the ids of what they hold, newest
/// first: in each from what is old enough. It keeps its place between sweeps. Not safe for threads.
/// </summary>
/// <param name="store">What is swept.</param>
/// <param name="prefix">Whose keys go on with a tenant and an id, as <see cref="JobKeys"/> writes them.</param>
public sealed class SweepWalk(IObjectStore store, string prefix)
{
    private string? _folder;

    /// <summary>Behind which key it goes on; null before the first folder and between two of them.</summary>
    public ObjectKey? At { get; private set; }

    /// <summary>Prefix of the folder that it is in.</summary>
    public string Folder => _folder ?? throw new InvalidOperationException("The walk is in no folder.");

    /// <summary>A key behind all of the folder that it is in.</summary>
    public ObjectKey End => ObjectKey.Of(Folder + "~");

    /// <summary>Finds the next folder unless it is within one.</summary>
    /// <param name="before">What was made later is skipped.</param>
    /// <param name="cancellationToken">Ends it.</param>
    /// <returns>False at the end of all; the next call begins again.</returns>
    /// <exception cref="ObjectStoreException">The store cannot.</exception>
    public async Task<bool> EnterAsync(DateTimeOffset before, CancellationToken cancellationToken)
    {
        if (At is not null) return true;
        _folder = await NextAsync(_folder is null ? null : End, cancellationToken);
        if (_folder is null) return false;
        At = ObjectKey.Of(_folder + JobKeys.IdAt(before));
        return true;
    }

    /// <summary>Goes on behind a key.</summary>
    public void GoOn(ObjectKey key) => At = key.CompareTo(End) < 0 ? key : null;

    /// <summary>Deletes what was made, and stored, before a time; goes on where it ended.</summary>
    /// <param name="before">The time.</param>
    /// <param name="limits">What one sweep does at most.</param>
    /// <param name="cancellationToken">Ends it; what was done is done.</param>
    /// <returns>Whether it came to the end of all.</returns>
    /// <exception cref="ObjectStoreException">The store cannot.</exception>
    public async Task<bool> DeleteAsync(
        DateTimeOffset before, SweepLimits limits, CancellationToken cancellationToken)
    {
        for (var folders = 0; folders < limits.ObjectsMax; folders++)
        {
            if (!await EnterAsync(before, cancellationToken)) return true;
            var last = await store.DeleteAsync(
                Folder, At, head => head.ModifiedAt < before, limits, cancellationToken);
            GoOn(last ?? End);
            if (last is not null) return false;
        }
        return false;
    }

    // The first key of each tenant tells its name.
    private async Task<string?> NextAsync(ObjectKey? after, CancellationToken cancellationToken)
    {
        await foreach (var head in store.ListAsync(prefix, after, cancellationToken))
            return $"{prefix}{head.Key.ToString()[prefix.Length..].Split('/')[0]}/";
        return null;
    }
}
