using System.Globalization;
using System.Runtime.CompilerServices;
using Millrace.Core.Identity;
using Millrace.Core.Plans;
using Millrace.Core.Tickets;

namespace Millrace.Bench.Identity;

/// <summary>A static identity feed of generated tenants, spread over five plans, with two keys each.</summary>
internal sealed class BenchTenants : IIdentityFeed
{
    private const int Plans = 5;
    private const int KeysEach = 2;

    private readonly IdentityEntry[] _entries;
    private readonly IdentityDigest _digest;

    /// <summary>Generates the tenants.</summary>
    /// <param name="limitsOf">
    /// Returns a tenant's limits by index. Null selects the plan's limits, which are unlimited.
    /// </param>
    public BenchTenants(int tenants, Func<int, TenantLimits?>? limitsOf = null)
    {
        Keys = [.. Enumerable.Range(0, tenants * KeysEach).Select(KeyText)];
        _entries = CreateEntries(tenants, limitsOf ?? (_ => null));
        var sum = _entries.Aggregate(0UL, (sum, entry) => sum + IdentityDigest.ComputeHash(entry));
        _digest = new IdentityDigest(_entries.Length, _entries.Length, sum);
    }

    /// <summary>The plaintext of all API keys.</summary>
    public string[] Keys { get; }

    public IReadOnlyList<IdentityEntry> Entries => _entries;

    public async IAsyncEnumerable<IdentityPage> ReadSnapshotAsync(
        IdentityReader reader, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var pages = _entries.Chunk(IdentityPages.EntriesMax).ToList();
        foreach (var (index, page) in pages.Index())
        {
            // Serialize and parse the page, as a real feed would.
            var text = IdentitySerializer.Write(
                CreatePage(page, page[^1].Revision) with { IsLast = index == pages.Count - 1 });
            yield return IdentitySerializer.ReadPage(text).Value!;
        }
        await Task.CompletedTask;
    }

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
        var entries = new List<IdentityEntry>();
        for (var plan = 0; plan < Plans; plan++)
            entries.Add(new PlanEntry { Revision = entries.Count + 1, Plan = GetPlanName(plan), Limits = Limits });
        for (var tenant = 0; tenant < tenants; tenant++)
        {
            entries.Add(new TenantEntry
            {
                Revision = entries.Count + 1,
                Tenant = GetTenantName(tenant),
                State = TenantState.Active,
                Plan = GetPlanName(tenant),
                Limits = limitsOf(tenant),
            });
        }
        for (var key = 0; key < tenants * KeysEach; key++)
        {
            entries.Add(new KeyEntry
            {
                Revision = entries.Count + 1,
                Hash = KeyHash.Compute(KeyText(key)),
                Id = "key_" + Digits(key).PadLeft(16, 'k'),
                Tenant = GetTenantName(key / KeysEach),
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

    private static string GetPlanName(int number) => "plan-" + Digits(number % Plans);

    private static string KeyText(int key) => ApiKeyFormat.Create(Digits(key).PadLeft(ApiKeyFormat.RandomLength, 'k'));

    private static string Digits(int number) => number.ToString(CultureInfo.InvariantCulture);

    /// <summary>Returns the first key of the tenant with the given index.</summary>
    public string GetKey(int tenant) => Keys[tenant * KeysEach];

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
