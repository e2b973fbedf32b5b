using System.Globalization;
using System.Text.Json.Nodes;
using Millrace.Harness.Load;

namespace Millrace.ClusterChecks.Checks.Regions;

/// <summary>Expectations about the requests that a region serves and rejects.</summary>
internal sealed class ServingPart(Scene scene)
{
    private const int Conversions = 12;
    private const int OfferedPerSecond = 3 * Tenants.RequestsPerSecond;
    private const int LimitSeconds = 5;
    private const double LimitTolerance = 0.1;
    private static readonly TimeSpan ConversionInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan RefillTime = TimeSpan.FromSeconds(1);

    private RegionalClient Client => scene.Client;

    private Installation Installation => scene.Installation;

    /// <summary>Expects that every one of a series of conversions succeeds.</summary>
    public Task ExpectConversionsAsync(params DataPlane[] regions) => Task.WhenAll(regions.Select(async region =>
    {
        var failures = new List<Reply>();
        for (var number = 0; number < Conversions; number++)
        {
            await scene.DelayAsync(ConversionInterval);
            var reply = await Client.ConvertAsync(region.Edges[number % region.Edges.Count], scene.Tenants.Global);
            if (reply.Status != 200) failures.Add(reply);
        }
        scene.Verdict.Expect(
            failures.Count == 0,
            $"{region.Name}: {Conversions - failures.Count} of {Conversions} conversions succeeded"
            + string.Concat(failures.Select(reply => $"; {reply}")));
    }));

    /// <summary>
    /// Offers three times the plan's rate to each region, and expects each to admit the plan's limit.
    /// </summary>
    public async Task ExpectFullLimitsAsync(params DataPlane[] regions)
    {
        await scene.DelayAsync(RefillTime);
        await Task.WhenAll(regions.Select(MeasureLimitAsync));
        await scene.DelayAsync(RefillTime);
    }

    /// <summary>Submits a job in one region, and looks it up in the other.</summary>
    public async Task ExpectJobRedirectAsync(DataPlane home, DataPlane other)
    {
        var account = scene.Tenants.Global;
        var accepted = await Client.SubmitJobAsync(home.Edges[^1], account);
        if (accepted.Status != 202) throw new InvalidOperationException($"{home.Name} rejected a job: {accepted}");
        var url = JsonNode.Parse(accepted.Body)!["url"]?.ToString();
        var job = new Uri(home.Edges[0], accepted.Location!);
        scene.Verdict.Expect(url == job.AbsoluteUri, $"{home.Name}: a new job has an absolute URL: {url}");
        var redirect = await Client.SendAsync(new Uri(other.Edges[0], job.AbsolutePath), account.Key);
        var isRedirected = redirect.Status is 307 or 308 && IsAt(home, redirect.Location);
        scene.Verdict.Expect(isRedirected, $"{other.Name}: a lookup of that job is redirected: {redirect}");
        var result = await Client.DownloadJobAsync(isRedirected ? redirect.Location! : job, account);
        scene.Verdict.Expect(result.Status == 200, $"{home.Name}: the job's result is delivered: {result}");
    }

    /// <summary>Expects that a restricted tenant is served in the near region only.</summary>
    public async Task ExpectResidencyAsync()
    {
        var (near, far, account) = (Installation.Near, Installation.Far, scene.Tenants.Resident);
        var served = await Client.ConvertAsync(near.Edges[0], account);
        scene.Verdict.Expect(served.Status == 200, $"{near.Name}: a tenant restricted to it is served: {served}");
        Reply[] rejected =
        [
            await Client.ConvertAsync(far.Edges[0], account),
            await Client.SubmitJobAsync(far.Edges[^1], account),
        ];
        scene.Verdict.Expect(
            rejected.All(reply => reply is { Status: 403, Code: "region-not-allowed" }),
            $"{far.Name}: that tenant's upload and job are rejected: {string.Join(", ", rejected.AsEnumerable())}");
    }

    /// <summary>Expects that the feed accepts each region's credential, but not the secret of its workers.</summary>
    public async Task ExpectFeedAccessAsync()
    {
        var digest = new Uri($"{Installation.Management.Addresses}/feed/v1/digest?reader=check&role=sender");
        foreach (var region in Installation.Regions)
        {
            var edge = await Client.SendAsync(digest, region.FeedCredential);
            var worker = await Client.SendAsync(digest, region.ClusterSecret);
            scene.Verdict.Expect(
                edge.Status == 200 && worker.Status == 401,
                $"{region.Name}: the feed responds {edge} to its credential and {worker} to a worker's secret");
        }
    }

    private async Task MeasureLimitAsync(DataPlane region)
    {
        var start = TimeProvider.System.GetTimestamp();
        var requests = new List<Task<Reply>>();
        for (var number = 0; number < OfferedPerSecond * LimitSeconds; number++)
        {
            var early = TimeSpan.FromSeconds((double)number / OfferedPerSecond)
                - TimeProvider.System.GetElapsedTime(start);
            if (early > TimeSpan.Zero) await scene.DelayAsync(early);
            requests.Add(Client.ProbeAsync(region.Edges[number % region.Edges.Count], scene.Tenants.Global.Key));
        }
        var replies = await Task.WhenAll(requests);
        var (admitted, limited) = (replies.Count(r => r.Status == 400), replies.Count(r => r.Status == 429));
        const int allowed = Tenants.RequestsPerSecond * (LimitSeconds + 1);
        scene.Verdict.Expect(
            Math.Abs(admitted - allowed) <= allowed * LimitTolerance && admitted + limited == replies.Length,
            string.Create(
                CultureInfo.InvariantCulture,
                $"{region.Name}: {admitted} of {replies.Length} requests admitted and {limited} limited; "
                + $"the plan allows {allowed} in {LimitSeconds} s"));
    }

    private static bool IsAt(DataPlane region, Uri? url) =>
        url is { IsAbsoluteUri: true } && region.Edges[0].IsBaseOf(url);
}
