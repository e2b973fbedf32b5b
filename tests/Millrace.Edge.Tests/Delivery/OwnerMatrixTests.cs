using Millrace.Testing;
using static Millrace.Edge.Tests.Delivery.OwnerMatrixEdge;

namespace Millrace.Edge.Tests.Delivery;

/// <summary>Tests that only the rules of a URL's owner apply, in every place where the URL can name a source.</summary>
public sealed class OwnerMatrixTests
{
    private const int Version = 77;

    private static readonly SourcePlace[] Places = Enum.GetValues<SourcePlace>();

    public static TheoryData<UrlOwner> Owners => [.. Enum.GetValues<UrlOwner>()];

    public static TheoryData<SourcePlace> AllPlaces => [.. Places];

    [Theory]
    [MemberData(nameof(Owners))]
    public async Task Get_ReadsOnlyOwnersSources(UrlOwner owner)
    {
        await using var edge = await StartAsync(owner);

        await AssertMatrixAsync(edge, owner);
    }

    // With Pictures:Tenant, the server's URLs and Anna's URLs share cache entries but not their allowed sources.
    [Theory]
    [InlineData(UrlOwner.ServerSigned)]
    [InlineData(UrlOwner.TenantByPrefix)]
    public async Task Get_WhenServerUsesTenantsName_ReadsOnlyOwnersSources(UrlOwner owner)
    {
        await using var edge = await StartAsync(owner, null, ("Pictures:Tenant", Anna));

        await AssertMatrixAsync(edge, owner);
    }

    [Theory]
    [InlineData(UrlOwner.TenantByPrefix)]
    [InlineData(UrlOwner.TenantByHost)]
    public async Task Get_ForTenant_RejectsSignaturesThatAreValidForOthers(UrlOwner tenant)
    {
        await using var edge = await StartAsync(
            UrlOwner.ServerUnsigned, null, ("Pictures:TrustedSignatures:0", "trusted"));
        var source = edge.PutFile(Common, "a.png", FakeImages.Png(Version));

        foreach (var place in Places)
        {
            var path = GetPath(place, source);
            string[] validForServer = [Sign(Server, path), "trusted", "unsafe", "insecure", "_"];
            Assert.Equal(200, (await edge.GetAsync(tenant, place, source)).Status);
            foreach (var signature in validForServer)
                Assert.Equal(200, (await edge.GetAsync(UrlOwner.ServerSigned, place, source, signature)).Status);
            foreach (var signature in validForServer.Append(Sign(Bob, path)))
                Assert.Equal("403 signature-invalid", (await edge.GetAsync(tenant, place, source, signature)).Outcome);
        }
    }

    [Fact]
    public async Task Get_ForServer_RejectsUnsignedUrlsAndTenantsSignatures()
    {
        await using var edge = await StartAsync(UrlOwner.ServerSigned);
        var source = edge.PutFile(Common, "a.png", FakeImages.Png(Version));

        foreach (var place in Places)
        {
            Assert.Equal(200, (await edge.GetAsync(UrlOwner.ServerSigned, place, source)).Status);
            foreach (var signature in new[] { "unsafe", Sign(Anna, GetPath(place, source)) })
            {
                var reply = await edge.GetAsync(UrlOwner.ServerSigned, place, source, signature);
                Assert.Equal("403 signature-invalid", reply.Outcome);
            }
        }
    }

    [Fact]
    public async Task Get_ForTenant_DoesNotUseServersFallback()
    {
        await using var edge = await StartAsync(
            UrlOwner.ServerSigned, null, ("Pictures:Fallback", $"local:///{Common}/fallback.png"));
        edge.PutFile(Common, "fallback.png", FakeImages.Png(Version));
        const string missing = $"local:///{Common}/missing.png";

        var servers = await edge.GetAsync(UrlOwner.ServerSigned, SourcePlace.Image, missing);
        var tenants = await edge.GetAsync(UrlOwner.TenantByPrefix, SourcePlace.Image, missing);

        Assert.Equal((Version, "404 source-not-found"), (servers.Version, tenants.Outcome));
    }

    [Theory]
    [MemberData(nameof(AllPlaces))]
    public async Task Get_ForTenant_AppliesPlansLimits(SourcePlace place)
    {
        await using var edge = await StartAsync(
            UrlOwner.TenantByPrefix, Accounts.Limits with { BytesMax = 1_000, PixelsMax = 100 * 100 });
        var rejected = place == SourcePlace.Fallback ? 404 : 422;
        (string Name, byte[] Bytes, int Status)[] files =
        [
            ("at-limits.png", FakeImages.Png(100, 100, bytes: 1_000), 200),
            ("bytes.png", FakeImages.Png(100, 100, bytes: 1_001), rejected),
            // A raw source is not decoded, so the pixel limit does not apply.
            ("pixels.png", FakeImages.Png(101, 100, bytes: 1_000), place == SourcePlace.Raw ? 200 : rejected),
        ];
        var (expected, actual) = (new List<string>(), new List<string>());

        foreach (var (name, bytes, status) in files)
        {
            var common = edge.PutFile(Common, name, bytes);
            // Bob's plan has no limits, and his request warms the cache.
            Assert.Equal(200, (await edge.GetAsync(UrlOwner.OtherTenant, place, common)).Status);
            foreach (var source in new[] { common, edge.PutOnOrigin(Anna, name, bytes) })
            {
                expected.Add($"{name} {status}");
                actual.Add($"{name} {(await edge.GetAsync(UrlOwner.TenantByPrefix, place, source)).Status}");
            }
        }

        Assert.Equal(string.Join(", ", expected), string.Join(", ", actual));
    }

    // Requests each account's sources in each place, first with a cold cache and then after the account has used them.
    private static async Task AssertMatrixAsync(OwnerMatrixEdge edge, UrlOwner owner)
    {
        foreach (var (account, place) in AccountNames.SelectMany(_ => Places, (account, place) => (account, place)))
        {
            var (name, bytes) = ($"{place}.png", FakeImages.Png(Version));
            foreach (var source in new[] { edge.PutFile(account, name, bytes), edge.PutOnOrigin(account, name, bytes) })
            {
                await AssertAccessAsync(edge, owner, place, account, source);
                await WarmAsync(edge, owner, place, account, source);
                await AssertAccessAsync(edge, owner, place, account, source);
            }
        }
    }

    private static async Task WarmAsync(
        OwnerMatrixEdge edge, UrlOwner owner, SourcePlace place, string account, string source)
    {
        if (owner == UrlOwner.OpenMode)
        {
            // In open mode, every tenant name has the server's sources.
            var info = place == SourcePlace.Info ? "/info" : "";
            var reply = await edge.GetAsync($"/t/{account}{info}/unsafe{GetPath(place, source)}");
            Assert.Equal(account == Server ? 200 : 404, reply.Status);
            return;
        }
        var holder = Enum.GetValues<UrlOwner>().First(each => each != UrlOwner.OpenMode && GetAccount(each) == account);
        Assert.Equal(Version, GetVersion(await edge.GetAsync(holder, place, source), place));
    }

    private static async Task AssertAccessAsync(
        OwnerMatrixEdge edge, UrlOwner owner, SourcePlace place, string account, string source)
    {
        var requests = edge.OriginRequests;
        var expected = GetExpectedOutcome(owner, place, account);

        var reply = await edge.GetAsync(owner, place, source);

        Assert.True(reply.Outcome == expected, $"{source} as {place}: expected {expected}, received {reply.Outcome}.");
        if (reply.Status == 200) Assert.Equal(Version, GetVersion(reply, place));
        else Assert.Equal(requests, edge.OriginRequests);
    }

    private static string GetExpectedOutcome(UrlOwner owner, SourcePlace place, string account)
    {
        if (owner == UrlOwner.SuspendedTenant) return "403 tenant-suspended";
        if (GetAccount(owner) == account) return "200";
        // If the fallback image is rejected, the response has the error of the requested image.
        return place == SourcePlace.Fallback ? "404 source-not-found" : "404 source-refused";
    }

    private static int GetVersion(ImageReply reply, SourcePlace place) => place switch
    {
        SourcePlace.Raw => VersionEcho.GetVersion(reply.Body),
        SourcePlace.Watermark => reply.Watermark,
        _ => reply.Version,
    };
}
