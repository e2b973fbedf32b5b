using Millrace.Core.Identity;
using Millrace.Hosting.SingleServer;
using Millrace.Hosting.Stores;

namespace Millrace.Doctor;

/// <summary>Compares the IDs in the buckets with those that a data directory or management records.</summary>
internal static class StoreIdentityDiagnostics
{
    private static readonly string[] Kinds = [StoreKinds.Objects, StoreKinds.Originals];

    /// <summary>Guards the configured stores, so that no other check writes to a wrong one.</summary>
    public static void Guard(WebApplicationBuilder builder, DoctorArguments arguments)
    {
        if (arguments.Data is { } data)
        {
            DataStoreRecord.GuardCommand(builder, data);
            return;
        }
        if (arguments is not { Management: not null, FeedSecretPath: not null }) return;
        var reader = FeedDiagnostics.Reader with { Region = builder.Configuration[RegionNames.Setting] };
        foreach (var kind in Kinds)
        {
            StoreGuards.Add(
                builder.Services, kind, new(StoreGuards.GetKey(kind)),
                provider => CreateRecord(provider.GetRequiredService<IStoreFeed>(), reader, kind));
        }
    }

    public static async Task<IReadOnlyList<Finding>> RunAsync(
        IServiceProvider services, CancellationToken cancellationToken)
    {
        List<Finding> findings = [];
        foreach (var kind in Kinds)
        {
            if (services.GetKeyedService<StoreGuard>(kind) is not { } guard) continue;
            try
            {
                await guard.RequireAsync(TimeSpan.Zero, cancellationToken);
                if (guard.IsOwn) findings.Add(Finding.Ok("store", $"{StoreGuards.GetName(kind)} has its recorded ID"));
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                findings.Add(Finding.Error("store", exception.Message));
            }
        }
        return [.. findings, .. await FindMissingBucketAsync(services)];
    }

    private static async Task<IEnumerable<Finding>> FindMissingBucketAsync(IServiceProvider services)
    {
        var settings = services.GetRequiredService<IConfiguration>();
        var hasStore = services.GetKeyedService<StoreGuard>(StoreKinds.Objects) is not null;
        var hasBucket = services.GetKeyedService<StoreGuard>(StoreKinds.Originals) is not null;
        if (!hasStore || hasBucket || services.GetService<IStoreFeed>() is not { } feed) return [];
        var reader = FeedDiagnostics.Reader with { Region = settings[RegionNames.Setting] };
        return await FindIdAsync(feed, reader, StoreKinds.Originals) is { Length: > 0 }
            ? [Finding.Error("store", ManagedStoreRecord.DescribeMissingBucket(reader.Region))]
            : [];
    }

    private static ReadOnlyStoreRecord CreateRecord(IStoreFeed feed, IdentityReader reader, string kind)
    {
        var id = new Lazy<Task<string?>>(() => FindIdAsync(feed, reader, kind));
        return new(ManagedStoreRecord.DescribeAcceptance(reader.Region), _ => id.Value);
    }

    private static async Task<string?> FindIdAsync(IStoreFeed feed, IdentityReader reader, string kind)
    {
        try
        {
            return (await feed.ReadAsync(reader, CancellationToken.None)).GetValueOrDefault(kind);
        }
        catch (IdentityFeedException)
        {
            // The check of the feed reports an unreachable management service.
            return null;
        }
    }
}
