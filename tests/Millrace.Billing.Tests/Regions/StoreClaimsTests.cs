using Millrace.Billing.Regions;

namespace Millrace.Billing.Tests.Regions;

public sealed class StoreClaimsTests
{
    [Fact]
    public async Task ClaimOwn_WhenAConcurrentProcessHasClaimedTheRegions_ReturnsItsClaim()
    {
        var cancel = TestContext.Current.CancellationToken;
        using var regions = new RegionsFixture();
        var first = await StoreClaims.ClaimOwnAsync(regions.Eu, regions.Records, cancel);
        await StoreClaims.IdentifyAsync(regions.Records[1], first.Log, claimAs: "us", cancel);

        var second = await StoreClaims.ClaimOwnAsync(regions.Eu, regions.Records, cancel);

        Assert.Equal(first, second);
    }
}
