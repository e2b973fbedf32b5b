using Millrace.Core.Objects;

namespace Millrace.Core.Jobs;

/// <summary>
/// A cursor over the per-tenant directories under a prefix. Keys in each directory start with an ID and sort newest
/// first, so the cursor skips directly to the objects that are old enough. The position is preserved between sweeps.
/// Not thread-safe.
/// </summary>
/// <param name="prefix">
/// The key prefix, which is followed by a tenant and an ID as encoded by <see cref="JobKeys"/>.
/// </param>
public sealed class SweepCursor(IObjectStore store, string prefix)
{
    private string? _folder;

    /// <summary>
    /// The key after which the sweep resumes, or null before the first directory and between directories.
    /// </summary>
    public ObjectKey? Position { get; private set; }

    /// <summary>The key prefix of the current directory.</summary>
    public string DirectoryPrefix =>
        _folder ?? throw new InvalidOperationException("The cleanup scan has not selected a directory yet.");

    /// <summary>A key that sorts after every key in the current directory.</summary>
    public ObjectKey End => ObjectKey.Parse(DirectoryPrefix + "~");

    /// <summary>Moves to the next directory, unless the cursor is already inside one.</summary>
    /// <param name="before">Objects created after this time are skipped.</param>
    /// <returns>False if there are no more directories. The next call then starts from the beginning.</returns>
    /// <exception cref="ObjectStoreException">An object store operation failed.</exception>
    public async Task<bool> EnterAsync(DateTimeOffset before, CancellationToken cancellationToken)
    {
        if (Position is not null) return true;
        _folder = await FindNextDirectoryAsync(_folder is null ? null : End, cancellationToken);
        if (_folder is null) return false;
        Position = ObjectKey.Parse(_folder + JobKeys.GetIdBoundary(before));
        return true;
    }

    /// <summary>Moves the cursor past a key.</summary>
    public void AdvancePast(ObjectKey key) => Position = key.CompareTo(End) < 0 ? key : null;

    /// <summary>
    /// Deletes objects that were created and last modified before a given time, resuming from the previous position.
    /// </summary>
    /// <param name="cancellationToken">Stops the sweep. Completed deletions are not undone.</param>
    /// <returns>True if the sweep reached the end of the last directory.</returns>
    /// <exception cref="ObjectStoreException">An object store operation failed.</exception>
    public Task<bool> DeleteAsync(DateTimeOffset before, SweepLimits limits, CancellationToken cancellationToken) =>
        DeleteAsync(before, limits, _ => true, cancellationToken);

    /// <summary>Deletes only those old objects that match a filter.</summary>
    /// <returns>True if the sweep reached the end of the last directory.</returns>
    /// <exception cref="ObjectStoreException">An object store operation failed.</exception>
    public async Task<bool> DeleteAsync(
        DateTimeOffset before, SweepLimits limits, Func<ObjectHead, bool> filter, CancellationToken cancellationToken)
    {
        for (var folders = 0; folders < limits.ObjectsMax; folders++)
        {
            if (!await EnterAsync(before, cancellationToken)) return true;
            var last = await store.DeleteAsync(
                DirectoryPrefix, Position, head => head.ModifiedAt < before && filter(head), limits, cancellationToken);
            AdvancePast(last ?? End);
            if (last is not null) return false;
        }
        return false;
    }

    // The next tenant's directory is derived from the first key after the current directory.
    private async Task<string?> FindNextDirectoryAsync(ObjectKey? after, CancellationToken cancellationToken)
    {
        await foreach (var head in store.ListAsync(prefix, after, cancellationToken))
            return $"{prefix}{head.Key.ToString()[prefix.Length..].Split('/')[0]}/";
        return null;
    }
}
