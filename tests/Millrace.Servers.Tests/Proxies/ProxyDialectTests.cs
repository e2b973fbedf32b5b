using System.Text.RegularExpressions;
using Millrace.Urls;
using Millrace.Urls.Mounting;

namespace Millrace.Servers.Tests.Proxies;

/// <summary>Requests every dialect through every sample, and compares the responses with the service's own.</summary>
public sealed class ProxyDialectTests(ImageService images) : IClassFixture<ImageService>
{
    public static TheoryData<ProxySample> Samples => [.. Enum.GetValues<ProxySample>()];

    [Theory]
    [MemberData(nameof(Samples))]
    public async Task Get_InEveryDialect_GivesEachUrlItsOwnResponse(ProxySample sample)
    {
        await using var proxy = await Proxy.StartAsync(sample, images);

        foreach (var dialect in UrlDialects.All)
        {
            proxy.Upstream.PathPrefix = "/" + dialect.Name;
            await AssertVariantsAsync(dialect, $"{dialect.Name}.jpg");
            await AssertVariantsAsync(dialect, $"é {dialect.Name}/a b.jpg");
        }

        async Task AssertVariantsAsync(IUrlDialect dialect, string name)
        {
            images.AddImage(name);
            var large = dialect.GetExample(string.Join('/', name.Split('/').Select(Uri.EscapeDataString)));
            var small = Regex.Replace(large, "(?<=[=:/])[0-9]{3}", "48");
            var targets = Array.ConvertAll([small, large], target => dialect.Sign(target, ImageService.Signing));

            var first = await GetAsync(proxy, targets[0]);
            var second = await GetAsync(proxy, targets[1]);
            var repeated = await GetAsync(proxy, targets[0]);

            Assert.Equal((200, 200), (first.Status, second.Status));
            Assert.True(first.Length < second.Length, $"{small} is not smaller than {large}.");
            Assert.Equal(sample is ProxySample.CachingNginx or ProxySample.CachingVarnish, repeated.Cache is "HIT");
            if (!dialect.HasSignatures) return;
            var missigned = dialect.Sign(small, ImageService.Signing with { Pairs = [new("other", "00", "00")] });
            Assert.InRange((await GetAsync(proxy, missigned)).Status, 400, 403);
        }
    }

    private async Task<ProxyResponse> GetAsync(Proxy proxy, string target)
    {
        var cancel = TestContext.Current.CancellationToken;
        var response = await proxy.GetAsync(target);
        using var direct = await images.Service.Client.GetAsync(
            Upstream.ExactUrl(images.Service.Address, proxy.Upstream.PathPrefix + target), cancel);

        Assert.Equal((target, (int)direct.StatusCode), (target, response.Status));
        if (direct.IsSuccessStatusCode)
            Assert.Equal((target, direct.Content.Headers.ContentLength), (target, response.Length));
        return response;
    }
}
