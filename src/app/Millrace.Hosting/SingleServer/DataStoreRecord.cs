using Millrace.Core.Objects;
using Millrace.Hosting.Stores;

namespace Millrace.Hosting.SingleServer;

/// <summary>The record of a single server's bucket, which is in its data directory.</summary>
/// <param name="mayRecord">Returns false until the server is known to start with the bucket.</param>
internal sealed class DataStoreRecord(string data, BucketRecord bucket, Func<bool> mayRecord) : IStoreRecord
{
    private const string AcceptanceText = $"start 'millrace serve' once with {DataStoreCheck.AcceptOption}";

    public string Acceptance => AcceptanceText;

    /// <summary>Guards the buckets of a server.</summary>
    public static void GuardServer(WebApplicationBuilder builder, string data)
    {
        foreach (var (kind, bucket) in DataBuckets.ListByKind(builder.Configuration))
        {
            StoreGuards.AddWatched(
                builder.Services, kind, new(StoreIdentity.BucketKey),
                provider => new DataStoreRecord(
                    data, bucket, () => provider.GetRequiredService<HiddenOriginalsWatcher>().HasPassed));
        }
    }

    /// <summary>Guards the buckets for a command, which records nothing.</summary>
    public static void GuardCommand(WebApplicationBuilder builder, string data)
    {
        foreach (var (kind, bucket) in DataBuckets.ListByKind(builder.Configuration))
        {
            var record = new ReadOnlyStoreRecord(
                AcceptanceText, _ => Task.FromResult(DataBuckets.FindId(data, bucket)));
            StoreGuards.Add(builder.Services, kind, new(StoreIdentity.BucketKey), _ => record);
        }
    }

    public async Task UpdateAsync(StoreIdentity identity, IObjectStore store, CancellationToken cancellationToken)
    {
        if (DataBuckets.FindId(data, bucket) is { } recorded)
        {
            identity.Record(recorded);
            return;
        }
        if (identity.Expected is null)
            identity.Assume(await StoreIdentity.FindOrCreateAsync(store, identity.IdKey, cancellationToken));
        if (mayRecord()) DataBuckets.RecordId(data, bucket, identity.Expected);
    }
}
