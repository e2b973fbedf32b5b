using Millrace.Core.Identity;
using Millrace.Edge.Delivery.Owners;
using Millrace.Edge.Delivery.Requests;
using Millrace.Edge.Delivery.Sources;
using Millrace.Imaging.Formats;
using Millrace.Urls;
using Millrace.Urls.Imgproxy;
using Millrace.Urls.Mounting;

namespace Millrace.Edge.Tests.Delivery;

public sealed class CacheKeyTests
{
    private static readonly OwnerPolicy Owner = new(
        new Caller("anna", null, KeyScopes.Convert, null, null), MountPolicy.Closed, SourcePolicy.Server,
        new ImageLimits(), Fallback: null);

    private static readonly ImageUrlRules Rules = new() { AllowsLimits = true };

    [Fact]
    public void Compute_RequestsWithDifferentResults_HaveDifferentKeys()
    {
        string[] options =
        [
            "w:1", "w:2", "cb:1", "cb:2", "ct:a", "ct:b", "f:jpg", "f:png", "f:best", "raw:1", "bc:1", "skp:png",
            "skp:gif",
            "fq:png:10", "fq:png:11", "jpgo:1", "pngo:1", "msfs:10", "msr:1", "hs:md5:" + new string('0', 32),
        ];
        var plain = Create("w:3");
        List<ImageRequest> requests =
        [
            .. options.Select(Create), plain, plain with { Accept = "image/webp" },
            plain with { Url = plain.Url with { Source = "local:///b.png" } },
            plain with { Owner = Owner with { Caller = Owner.Caller with { Tenant = "bert" } } },
            plain with { Owner = Owner with { Sources = SourcePolicy.ForTenant([], null) } },
            CreateInfo("bh=4:3"), CreateInfo("bh=3:3"), CreateInfo("palette=4"), CreateInfo("palette=5"),
        ];

        Assert.Equal(requests.Count, requests.Select(CacheKey.Compute).Distinct().Count());
    }

    [Theory]
    [InlineData("fn:card/att:1")]
    [InlineData("exp:4102444800")]
    public void Compute_OptionThatAffectsOnlyHeaders_HasSameKey(string option) =>
        Assert.Equal(CacheKey.Compute(Create("w:1")), CacheKey.Compute(Create("w:1/" + option)));

    private static ImageRequest Create(string options) =>
        new(Owner, ImageUrlReader.Read($"/s/{options}/plain/local:///a.png", Rules).Value!, "", "");

    private static ImageRequest CreateInfo(string query) =>
        ImageRequest.ForInfo(Owner, InfoUrlReader.ReadQuery(query).Value!);
}
