using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Millrace.Core.Originals;
using Millrace.Edge.Delivery.Purges;
using Millrace.Originals;
using Millrace.Testing;

namespace Millrace.Edge.Tests.Originals;

public sealed class OriginalPurgeTests
{
    private static readonly StoredOriginal Photo = new("a.png", default, 1, "", "png", "image/png", 1, 1, default);

    [Theory]
    [InlineData(int.MaxValue)]
    [InlineData(1)]
    public async Task Purges_OfAMassDeletion_AllArriveInOrder(int acceptedMax)
    {
        var available = new TaskCompletionSource();
        var management = new MemoryOriginalsFeed { Available = available.Task, AcceptedMax = acceptedMax };
        await using var server = await StartAsync(management);
        var deleted = Enumerable.Range(0, 20_000).Select(number => Photo with { Path = $"{number}.png" }).ToList();

        foreach (var original in deleted) server.Get<OriginalPurger>().Add("shop", original);
        available.SetResult();

        Assert.Empty(GetWarnings(server));
        await Wait.UntilAsync(() => management.Purges.Count >= deleted.Count, "all purges have arrived");
        Assert.Equal(deleted.Select(each => each.Source), management.Purges.Select(purge => purge.Source));
    }

    [Fact]
    public async Task Purges_BeyondTheQueue_AreReportedInOneWarning()
    {
        var available = new TaskCompletionSource();
        await using var server = await StartAsync(new() { Available = available.Task });

        for (var count = 0; count < 110_000; count++) server.Get<OriginalPurger>().Add("shop", Photo);
        available.SetResult();

        await Wait.UntilAsync(() => GetWarnings(server).Any(), "the dropped purges are reported");
        Assert.Single(GetWarnings(server));
    }

    private static Task<OriginalsServer> StartAsync(MemoryOriginalsFeed management) =>
        OriginalsServer.StartAsync(null, services => services.AddSingleton<IOriginalsFeed>(management));

    private static IEnumerable<string> GetWarnings(OriginalsServer server) => server.Keys.Server.Log.All
        .Where(line => line.Level == LogLevel.Warning && line.Text.Contains("shop", StringComparison.Ordinal))
        .Select(line => line.Text);
}
