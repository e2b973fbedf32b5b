using System.Collections.Concurrent;
using System.Security.Cryptography;
using Millrace.Convert;
using Millrace.Core.Objects;
using Millrace.Hosting;
using Millrace.Originals;

namespace Millrace.Move;

/// <summary>
/// Makes a bucket equal to a server's objects, whatever their keys are. Each copy is read back once. Later runs
/// trust it while the lengths and times of both objects stay the same.
/// </summary>
internal sealed class ObjectCopy(
    SourceObjects source, IObjectStore target, MoveJournal journal, CancellationToken cancel)
{
    private const int AttemptsMax = 4;

    // A response has the time in whole seconds, whereas a listing can have fractions.
    private static readonly TimeSpan TimeResolution = TimeSpan.FromSeconds(1);

    private readonly ConcurrentQueue<string> _damage = new();
    private Dictionary<ObjectKey, ObjectHead> _listed = [];

    /// <summary>Returns a message for each file that is damaged on the server.</summary>
    /// <param name="isStopped">Whether the source cannot change, so that the copy must be complete.</param>
    /// <exception cref="UsageException">The bucket has an object that no move has written.</exception>
    public async Task<List<string>> RunAsync(bool isStopped)
    {
        var known = ReadJournal();
        var present = await ListTargetAsync();
        _listed = await ListSourceAsync();
        var foreign = present.Keys.Except(_listed.Keys).Except(known.Keys).Select(key => $"{key}").ToList();

        // A server without a local store writes to the bucket itself.
        if (source.Store is not null && foreign.Count > 0)
        {
            throw new UsageException(
                $"The region's bucket has objects that are not from the server: {Report.ListNames(foreign)}. Stop what "
                + "writes to the bucket, and delete them.");
        }
        var obsolete = known.Keys.Except(_listed.Keys).ToList();
        var changed = _listed.Values.Where(head => !IsCurrent(head)).ToList();
        journal.Announce(changed.Select(head => head.Key));

        // After this delay, a write gives an object another time than the listed one.
        if (!isStopped) await Task.Delay(TimeResolution, TimeProvider.System, cancel);
        await Progress.ForEachAsync(obsolete, "objects deleted", DeleteAsync, cancel);
        await Progress.ForEachAsync(changed, "objects copied", head => CopyAsync(head, isStopped), cancel);
        var copies = ReadJournal();
        var originals = source.Store is { } store ? await VerifyOriginalsAsync(store, copies, isStopped) : 0;
        Console.Out.WriteLine(
            $"objects: {copies.Values.Count(copy => copy is not null)} verified, including {originals} originals; "
            + $"{changed.Count} new or changed, {obsolete.Count} deleted");
        return [.. _damage.Order(StringComparer.Ordinal)];

        bool IsCurrent(ObjectHead head) =>
            known.GetValueOrDefault(head.Key) is { } copy && copy.Version == GetVersion(head)
            && present.TryGetValue(head.Key, out var stored) && stored.Length == head.Length
            && (stored.ModifiedAt - copy.StoredAt).Duration() <= TimeResolution && !source.IsAging(stored);
    }

    /// <summary>Checks that no command, such as <c>millrace bill</c>, has written to the source meanwhile.</summary>
    public async Task RequireUnchangedAsync()
    {
        if (!_listed.Values.ToHashSet().SetEquals((await ListSourceAsync()).Values)) throw CreateChangedException();
    }

    private static IOException CreateChangedException() =>
        new("Another command has changed the server's objects during the copy. Run this command again.");

    private static string GetVersion(ObjectHead head) => $"{head.Length} {head.ModifiedAt.ToUnixTimeMilliseconds()}";

    // The bucket gets its ID last.
    private static bool IsData(ObjectKey key) => key != StoreIdentity.Key && key != MoveMark.Key;

    private async Task<Dictionary<ObjectKey, ObjectHead>> ListSourceAsync() =>
        (await source.ListAsync()).Where(each => IsData(each.Key)).ToDictionary();

    private ValueTask<Dictionary<ObjectKey, ObjectHead>> ListTargetAsync() =>
        source.Prefixes.ToAsyncEnumerable().SelectMany(prefix => target.ListAsync(prefix, null, cancel))
            .Where(head => IsData(head.Key)).ToDictionaryAsync(head => head.Key, cancellationToken: cancel);

    // The journal also lists the objects of waiting jobs, which are the server's own if it uses the bucket.
    private Dictionary<ObjectKey, VerifiedCopy?> ReadJournal() => journal.ReadObjects()
        .Where(each => source.Prefixes.Any(prefix => $"{each.Key}".StartsWith(prefix, StringComparison.Ordinal)))
        .ToDictionary();

    private async Task DeleteAsync(ObjectKey key)
    {
        await target.DeleteAsync(key, cancel);
        if (await target.HeadAsync(key, cancel) is not null)
            throw new IOException($"The bucket still has '{key}' after its deletion. Run the command again.");
        journal.Remove(key);
    }

    private async Task CopyAsync(ObjectHead head, bool isStopped)
    {
        for (var attempt = 1; attempt <= AttemptsMax; attempt++)
        {
            try
            {
                if (await TryCopyAsync(head, isStopped)) return;
            }
            catch (ObjectStoreException exception) when (exception.IsDamage)
            {
                _damage.Enqueue(exception.Message);
                return;
            }
            catch (ObjectStoreException exception) when (
                exception.Fault == ObjectStoreFault.Unavailable && attempt < AttemptsMax)
            {
                // The store cannot repeat the upload of a large stream itself.
            }
        }
        throw new IOException($"The bucket's copy of '{head.Key}' differs from the server's object. Check the bucket.");
    }

    // Returns false if the copy differs, as it does if the server has just replaced the object.
    private async Task<bool> TryCopyAsync(ObjectHead head, bool isStopped)
    {
        var expected = await HashAsync(await source.GetAsync(head.Key));
        await using var original = await source.GetAsync(head.Key);
        if (original is null) return isStopped ? throw CreateChangedException() : true;
        await target.PutAsync(head.Key, original.Content, original.Head.Length, PutMode.Replace, cancel);
        var copy = await HashAsync(await target.GetAsync(head.Key, null, cancel));
        if (copy is not var (hash, storedAt) || hash != expected?.Hash) return false;
        journal.Record(head.Key, new(GetVersion(head), hash, storedAt));
        return true;
    }

    private async Task<(string Hash, DateTimeOffset At)?> HashAsync(StoredObject? opened)
    {
        await using var found = opened;
        if (found is null) return null;
        var hash = await SHA256.HashDataAsync(found.Content, cancel);
        return (System.Convert.ToHexStringLower(hash), found.Head.ModifiedAt);
    }

    // Compares the copies with the hashes from their uploads. A running server can have newer originals.
    private async Task<int> VerifyOriginalsAsync(
        IObjectStore store, Dictionary<ObjectKey, VerifiedCopy?> copies, bool isStopped)
    {
        var (library, verified) = (new OriginalLibrary(store, TimeProvider.System), 0);
        await foreach (var tenant in library.Sweep.ListTenantsAsync(cancel))
        {
            var live = library.ListAllAsync(tenant, cancel).Select(original => (original, "original"));
            var trashed = library.Trash.ListAllAsync(tenant, cancel).Select(entry => (entry.Original, "trash entry"));
            await foreach (var (original, kind) in live.Concat(trashed))
            {
                var key = OriginalLibraries.GetContentKey(tenant, original);
                var copy = copies.GetValueOrDefault(key);
                if (copy?.Sha256 == original.Sha256) verified++;
                else if (copy is not null || isStopped) Reject(key, $"{kind} '{original.Path}' of {tenant}");
            }
        }
        return verified;
    }

    // The file can be repaired on the disk, which does not change its time.
    private void Reject(ObjectKey key, string label)
    {
        journal.Announce([key]);
        _damage.Enqueue($"The {label} is damaged or missing on the server.");
    }
}
