using System.Globalization;
using Millrace.Core.Identity;
using Millrace.Core.Plans;
using Millrace.Core.Tickets;

namespace Millrace.Bench.Fairness;

/// <summary>A static identity feed of generated tenants with one key each.</summary>
internal sealed class BenchTenants : IIdentityFeed
{
    private const string Plan = "plan";

    private readonly IdentityEntry[] _entries;
    private readonly IdentityDigest _digest;

    /// <param name="limitsOf">Returns a tenant's limits by index.</param>
    public BenchTenants(int tenants, Func<int, TenantLimits?> limitsOf)
    {
        _entries = CreateEntries(tenants, limitsOf);
        var sum = _entries.Aggregate(0UL, (sum, entry) => sum + IdentityDigest.ComputeHash(entry));
        _digest = new IdentityDigest(_entries.Length, _entries.Length, sum);
    }

    public IAsyncEnumerable<IdentityPage> ReadSnapshotAsync(
        IdentityReader reader, CancellationToken cancellationToken) =>
        new[] { CreatePage(_entries, _entries.Length) with { IsLast = true } }.ToAsyncEnumerable();

    public async ValueTask<IdentityPage> GetChangesAsync(
        IdentityReader reader, FeedPosition after, TimeSpan wait, CancellationToken cancellationToken)
    {
        await Task.Delay(wait, TimeProvider.System, cancellationToken);
        return CreatePage([], after.Revision);
    }

    public ValueTask<IReadOnlyList<IdentityEntry>> FindKeyAsync(
        IdentityReader reader, KeyHash hash, CancellationToken cancellationToken) => new([]);

    public ValueTask<IdentityDigest> GetDigestAsync(IdentityReader reader, CancellationToken cancellationToken) =>
        new(_digest);

    private static IdentityEntry[] CreateEntries(int tenants, Func<int, TenantLimits?> limitsOf)
    {
        List<IdentityEntry> entries = [new PlanEntry { Revision = 1, Plan = Plan, Limits = Limits }];
        for (var tenant = 0; tenant < tenants; tenant++)
        {
            entries.Add(new TenantEntry
            {
                Revision = entries.Count + 1,
                Tenant = GetTenantName(tenant),
                State = TenantState.Active,
                Plan = Plan,
                Limits = limitsOf(tenant),
            });
            entries.Add(new KeyEntry
            {
                Revision = entries.Count + 1,
                Hash = KeyHash.Compute(GetKey(tenant)),
                Id = "key_" + Digits(tenant).PadLeft(16, 'k'),
                Tenant = GetTenantName(tenant),
                Scopes = KeyScopes.All,
            });
        }
        return [.. entries];
    }

    private IdentityPage CreatePage(IReadOnlyList<IdentityEntry> entries, long reaches) => new()
    {
        Entries = entries,
        Reaches = reaches,
        Head = _entries.Length,
        At = TimeProvider.System.GetUtcNow(),
        LiveEdges = 1,
    };

    // The names have the same length as those that the management service generates.
    private static string GetTenantName(int tenant) => "t-" + Digits(tenant).PadLeft(20, '0');

    private static string Digits(int number) => number.ToString(CultureInfo.InvariantCulture);

    public static string GetKey(int tenant) =>
        ApiKeyFormat.Create(Digits(tenant).PadLeft(ApiKeyFormat.RandomLength, 'k'));

    /// <summary>Limits that are effectively unlimited.</summary>
    public static TenantLimits Limits { get; } = new()
    {
        RequestsPerSecond = 1e9,
        Burst = int.MaxValue,
        InFlight = int.MaxValue,
        JobsOpen = int.MaxValue,
        BytesMax = long.MaxValue,
        PixelsMax = long.MaxValue,
        Lanes = Lanes.Images,
        Retention = TimeSpan.FromDays(7),
    };
}
