using System.Globalization;
using Millrace.Core.Objects;
using Millrace.Hosting.Roles;
using Millrace.Originals;
using Millrace.Primitives.Files;

namespace Millrace.Hosting.SingleServer;

/// <summary>
/// Finds out whether a data directory's server would answer 404 for originals that it has stored, because a bucket
/// hides them or has lost them. Methods throw <see cref="ObjectStoreException"/> if a bucket does not answer.
/// </summary>
internal sealed class BucketCheck(string data, IServiceProvider services)
{
    // The number of hidden originals with which the operator has started the server anyway.
    private const string AcceptedName = "originals.hidden";

    private readonly IConfiguration _settings = services.GetRequiredService<IConfiguration>();

    /// <summary>Says what to do about originals that were stored before a bucket was added, or returns null.</summary>
    public async Task<string?> FindHiddenAsync(CancellationToken cancellationToken)
    {
        using var hidden = new HiddenOriginals(services);
        _ = long.TryParse(AtomicFile.Read(Path.Combine(data, AcceptedName)), out var accepted);

        // The local store comes first, so its originals are found while the bucket is down.
        var count = 0L;
        await foreach (var more in hidden.CountAsync(cancellationToken))
        {
            count += more;
            if (count <= accepted) continue;
            return $"At least {count} originals were stored before the bucket was configured, and would not be served. "
                + $"Move them with 'millrace originals migrate --data {data}'. To leave them behind, start 'millrace "
                + $"serve' once with {DataStoreCheck.AcceptOption}.";
        }
        return null;
    }

    /// <summary>Says what to do about a bucket that lacks the ID which was recorded for it, or returns null.</summary>
    public async Task<string?> FindLostAsync(CancellationToken cancellationToken)
    {
        foreach (var (record, store) in ListBuckets())
        {
            if (DataBuckets.FindId(data, record) is not { } expected) continue;
            if (await StoreIdentity.FindAsync(store, StoreIdentity.BucketKey, cancellationToken) == expected) continue;
            return $"The bucket '{record.Bucket}' was emptied or replaced: its object '{StoreIdentity.BucketKey}' is "
                + "missing or has changed. Check the endpoint, or restore the bucket from its backup. To use the "
                + $"bucket as it is, start 'millrace serve' once with {DataStoreCheck.AcceptOption}.";
        }
        return null;
    }

    /// <summary>Records the ID of each bucket that has no recorded one. Gives the bucket an ID if necessary.</summary>
    public async Task RecordAsync(CancellationToken cancellationToken)
    {
        foreach (var (record, store) in ListBuckets().Where(each => DataBuckets.FindId(data, each.Record) is null))
        {
            var fresh = Guid.CreateVersion7(TimeProvider.System.GetUtcNow()).ToString("N");
            var id = await StoreIdentity.FindOrCreateAsync(store, StoreIdentity.BucketKey, fresh, cancellationToken);
            DataBuckets.RecordId(data, record, id);
        }
    }

    /// <summary>Makes the buckets pass the checks as they are.</summary>
    public async Task AcceptAsync(CancellationToken cancellationToken)
    {
        foreach (var record in DataBuckets.List(_settings).Where(each => DataBuckets.FindId(data, each) is not null))
            DataBuckets.RecordId(data, record, id: null);
        using var hidden = new HiddenOriginals(services);
        var (path, count) = (Path.Combine(data, AcceptedName), 0L);
        File.Delete(path);
        await foreach (var more in hidden.CountAsync(cancellationToken))
        {
            count += more;
            AtomicFile.Write(path, count.ToString(CultureInfo.InvariantCulture), AtomicFile.Readable);
        }
    }

    private IEnumerable<(BucketRecord Record, IObjectStore Store)> ListBuckets() =>
        DataBuckets.List(_settings).Select(record => (record, record.FileName == DataBuckets.StoreName
            ? services.GetRequiredService<IObjectStore>()
            : services.GetRequiredService<SharedOriginalsStore>().Store));
}
