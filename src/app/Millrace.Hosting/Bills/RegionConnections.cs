using System.Security.Cryptography;
using Amazon.Runtime;
using Amazon.Runtime.CredentialManagement;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using Millrace.Billing.Regions;
using Millrace.Configuration;
using Millrace.Core.Objects;
using Millrace.Ledger;
using Millrace.Ledger.Dynamo;
using Millrace.Management;
using Millrace.Management.Regions;
using Millrace.Management.Store;
using Millrace.Storage;
using Millrace.Storage.S3;

namespace Millrace.Hosting.Bills;

/// <summary>
/// Reads the region records from the management database, and creates one client for each store and ledger that they
/// name. Credentials come from this process's settings and environment. Thread-safe.
/// </summary>
internal sealed class RegionConnections(
    RegionRepository records, StoreIdentityRepository ids, IOptions<RegionAccessOptions> access,
    IConfiguration configuration, StorageMetrics storageMetrics, LedgerMetrics ledgerMetrics, TimeProvider time)
    : IBillingRegions, IDisposable
{
    public const string DatabaseFileSetting = "Management:Store:File";
    public const string PostgresSetting = "Management:Store:Postgres";

    private const int IdBytes = 16;

    // A region that is down delays every command until its requests fail, and the next run tries again anyway.
    private const int TriesMax = 3;

    private readonly Lock _lock = new();
    private readonly Dictionary<(string Region, RegionStore Store), S3ObjectStore> _stores = [];
    private readonly Dictionary<RegionLedger, DynamoLedger> _ledgers = [];

    /// <summary>Registers the management database and its regions, if a database is configured.</summary>
    /// <returns>False if no management database is configured.</returns>
    public static bool Add(WebApplicationBuilder builder)
    {
        var settings = builder.Configuration;
        if (string.IsNullOrEmpty(settings[DatabaseFileSetting]) && string.IsNullOrEmpty(settings[PostgresSetting]))
            return false;
        AddClients(builder.Services.AddManagementStore());
        return true;
    }

    /// <summary>Registers <see cref="IBillingRegions"/>. Requires the repositories of regions.</summary>
    public static void AddClients(IServiceCollection services)
    {
        services.AddSettings<RegionAccessOptions>().AddMetrics();
        services.TryAddSingleton<StorageMetrics>();
        services.TryAddSingleton<LedgerMetrics>();
        services.AddSingleton<IBillingRegions, RegionConnections>();
    }

    /// <inheritdoc/>
    /// <exception cref="InvalidDataException">A region's AWS profile does not exist.</exception>
    public async Task<IReadOnlyList<BillingRegion>> ListAsync(CancellationToken cancellationToken)
    {
        try
        {
            var regions = await records.ListAsync(includeRemoved: true, cancellationToken);
            lock (_lock)
            {
                return [.. regions.Select(region => new BillingRegion(
                    region.Name, GetGuardedStore(region), GetLedger(region), region.CreatedAt, region.RemovedAt))];
            }
        }
        catch (ManagementStoreException exception)
        {
            throw new IOException(exception.Message, exception);
        }
    }

    public void Dispose()
    {
        foreach (var store in _stores.Values) store.Dispose();
        foreach (var ledger in _ledgers.Values) ledger.Dispose();
    }

    // The bucket of a removed region may be emptied once its usage is archived.
    private IObjectStore GetGuardedStore(RegionRecord region) =>
        region.RemovedAt is null ? BillingStores.Guard(GetStore(region), region.Name, ids, time) : GetStore(region);

    private S3ObjectStore GetStore(RegionRecord region)
    {
        if (_stores.TryGetValue((region.Name, region.Store), out var known)) return known;
        var options = new S3ObjectStoreOptions
        {
            Endpoint = region.Store.Endpoint,
            Bucket = region.Store.Bucket,
            Region = region.Store.SigningRegion,
            PathStyle = region.Store.UsesPathStyle,
            Prefix = FindAccess(region)?.Prefix ?? "",
            AllowRacingCreates = FindAccess(region)?.AllowRacingCreates
                ?? configuration.GetValue<bool>("Storage:S3:AllowRacingCreates"),
            TriesMax = TriesMax,
        };
        return _stores[(region.Name, region.Store)] = new S3ObjectStore(
            Options.Create(options), storageMetrics, time, () => new Guid(RandomNumberGenerator.GetBytes(IdBytes)),
            RandomNumberGenerator.GetInt32(int.MaxValue), GetCredentials(region));
    }

    private DynamoLedger? GetLedger(RegionRecord region)
    {
        if (region.Ledger is not { } ledger) return null;
        if (_ledgers.TryGetValue(ledger, out var known)) return known;
        var options = new DynamoLedgerOptions
        {
            Endpoint = ledger.Endpoint,
            Table = ledger.Table,
            Region = ledger.SigningRegion,
            CreateTable = false,
            TriesMax = TriesMax,
        };
        return _ledgers[ledger] = new DynamoLedger(
            Options.Create(options), ledgerMetrics, time, RandomNumberGenerator.GetInt32(int.MaxValue),
            GetCredentials(region));
    }

    private RegionAccess? FindAccess(RegionRecord region) =>
        access.Value.Regions.FirstOrDefault(each => each.Name == region.Name);

    private AWSCredentials? GetCredentials(RegionRecord region)
    {
        if (FindAccess(region) is not { Profile: { Length: > 0 } profile } settings) return null;
        var profiles = new CredentialProfileStoreChain(settings.CredentialsFile);
        if (profiles.TryGetAWSCredentials(profile, out var credentials)) return credentials;
        throw new InvalidDataException(
            $"{RegionAccessOptions.Section}:Regions: The AWS profile '{profile}' of region {region.Name} is not in "
            + $"{settings.CredentialsFile ?? "the shared AWS credentials file"}.");
    }
}
