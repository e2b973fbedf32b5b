using System.Text.Json;
using Millrace.Engines;
using Millrace.Harness.Hosts;
using Millrace.Harness.Load;
using Millrace.Harness.Running;
using Millrace.Harness.Watch;

namespace Millrace.ClusterChecks.Checks.Regions;

/// <summary>Erases photos that a tenant has stored in both regions, and searches each region for them.</summary>
internal sealed class ErasurePart(Scene scene)
{
    // The folder that is erased while the far region is cut off.
    private const string Delayed = "delayed/";

    // A region may retry an unreachable peer, or its management service, only after a delay.
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    private readonly Random _random = new(1);
    private readonly Dictionary<(string Folder, DataPlane Region), StoredPhoto> _photos = [];
    private ErasureReply? _delayed;

    private DataPlane Near => scene.Installation.Near;

    private DataPlane Far => scene.Installation.Far;

    private Account Account => scene.Tenants.Marketplace;

    /// <summary>Expects that a complete erasure has covered both regions.</summary>
    public async Task EraseInBothAsync()
    {
        await StoreAsync("connected/", Near, Far);
        await ExpectCompleteAsync("connected/", Near, await RequestAsync("connected/", Near, null), Near, Far);
    }

    /// <summary>Allows the tenant to use both regions again, and stores a photo in each.</summary>
    public async Task PrepareCutAsync()
    {
        await scene.Installation.OperateAsync("tenants", "change", Account.Tenant, "--all-regions");
        await scene.ExpectSoonAsync(
            [Far], "the tenant is accepted again",
            async edge => (await scene.Client.ProbeAsync(edge, Account.Key)).Status == 400);
        await StoreAsync(Delayed, Near, Far);
    }

    /// <summary>Erases in the near region, and expects that the erasure waits for the far one.</summary>
    public async Task ExpectWaitingAsync()
    {
        var first = await RequestAsync(Delayed, Near, null);
        _delayed = await PollAsync(Delayed, Near, first, NamesFarRegion);
        var isKept = (await FindAsync(Delayed, Far)).Count > 0;
        scene.Verdict.Expect(
            isKept && !_delayed.Complete && NamesFarRegion(_delayed),
            $"{Near.Name}: the erasure is incomplete while {Far.Name} has its copy: {_delayed}");
    }

    /// <summary>Expects that the waiting erasure completes, now that the far region is reachable.</summary>
    public Task ExpectResumedAsync() => ExpectCompleteAsync(
        Delayed, Near, _delayed ?? throw new InvalidOperationException("No erasure was accepted."), Near, Far);

    /// <summary>Excludes the far region for the tenant, and expects that its photos there are not stranded.</summary>
    public async Task EraseInExcludedRegionAsync()
    {
        await StoreAsync("forwarded/", Near, Far);
        await StoreAsync("direct/", Far);
        await scene.Installation.OperateAsync("tenants", "change", Account.Tenant, "--regions", Near.Name);
        await scene.ExpectSoonAsync(
            [Far], "the excluded tenant is rejected",
            async edge => (await scene.Client.ProbeAsync(edge, Account.Key)).Code == "region-not-allowed");
        await ExpectExportAsync("direct/", Far);
        await ExpectCompleteAsync("direct/", Far, await RequestAsync("direct/", Far, null), Far);
        await ExpectCompleteAsync("forwarded/", Near, await RequestAsync("forwarded/", Near, null), Near, Far);
    }

    // Each region gets another photo at the same path, and caches a result of it on every edge.
    private async Task StoreAsync(string folder, params DataPlane[] regions)
    {
        foreach (var region in regions)
        {
            var file = NoiseImage.Create(_random);
            var url = new Uri(region.Edges[0], $"/v1/originals/{folder}photo.bmp");
            (await scene.Client.PutAsync(url, Account.Key, file)).EnsureSuccess();
            var result = Array.Empty<byte>();
            foreach (var edge in region.Edges) result = (await ViewAsync(folder, edge)).EnsureSuccess().Body;
            var photo = _photos[(folder, region)] = new(file, result);
            var isFound = await scene.WaitUntilAsync(async () =>
                (await FindAsync(folder, region)).DistinctBy(found => found.Trace.Name).Count() == photo.Traces.Length);
            if (!isFound) throw new InvalidOperationException($"The search does not find {folder} in {region.Name}.");
        }
    }

    private async Task ExpectCompleteAsync(string folder, DataPlane at, ErasureReply first, params DataPlane[] holders)
    {
        var last = await PollAsync(folder, at, first, isEnough: _ => false);
        scene.Verdict.Expect(
            last.Complete && last.Originals == holders.Length, $"{at.Name}: the erasure of {folder} ends with {last}");
        foreach (var region in holders)
        {
            var remains = await FindAsync(folder, region);
            var replies = await Task.WhenAll(region.Edges.Select(edge => ViewAsync(folder, edge)));
            scene.Verdict.Expect(
                remains.Count == 0 && replies.All(reply => reply.Status is 403 or 404),
                $"{region.Name}: the bucket and the caches have {remains.Count} remains of {folder}, and its URL gets "
                + string.Join(" and ", replies.AsEnumerable()) + string.Concat(remains.Select(each => $"; {each}")));
        }
    }

    private async Task ExpectExportAsync(string folder, DataPlane region)
    {
        var options = scene.Installation.Options;
        var (keyFile, target) = (Path.Combine(options.Folder, "export.key"), Path.Combine(options.Folder, "export"));
        ShippedSettings.WriteSecret(keyFile, Account.Key);
        await Shell.RunAsync(
            EngineHost.Loopback, options.ProgramPath, "originals", "export", target, "--prefix", folder,
            "--server", region.Edges[0].AbsoluteUri, "--key-file", keyFile);
        var exported = await File.ReadAllBytesAsync(Path.Combine(target, "photo.bmp"), scene.Cancellation);
        scene.Verdict.Expect(
            exported.SequenceEqual(_photos[(folder, region)].File), $"{region.Name}: the tenant exports its photo");
    }

    private async Task<ErasureReply> PollAsync(
        string folder, DataPlane at, ErasureReply last, Func<ErasureReply, bool> isEnough)
    {
        var start = TimeProvider.System.GetTimestamp();
        while (!last.Complete && !isEnough(last) && TimeProvider.System.GetElapsedTime(start) < TimeLimit)
        {
            await scene.DelayAsync(PollInterval);
            last = await RequestAsync(folder, at, last.Next);
        }
        return last;
    }

    // The polls go to another edge than the first request, as they can behind a load balancer.
    private async Task<ErasureReply> RequestAsync(string folder, DataPlane at, string? cursor)
    {
        var url = new Uri(cursor is null ? at.Edges[0] : at.Edges[^1], ErasureReply.Path);
        var body = JsonSerializer.SerializeToUtf8Bytes(ErasureReply.CreateRequest(folder, cursor));
        return ErasureReply.Parse(await scene.Client.SendAsync(url, Account.Key, body, "application/json"));
    }

    private Task<Reply> ViewAsync(string folder, Uri edge) => scene.Client.SendAsync(
        new Uri(edge, $"/t/{Account.Tenant}/unsafe/w:100/f:jpg/plain/original:///{folder}photo.bmp"), Account.Key);

    private Task<List<FoundTrace>> FindAsync(string folder, DataPlane region) =>
        region.Search.FindAsync(_photos[(folder, region)].Traces, scene.Cancellation);

    private bool NamesFarRegion(ErasureReply reply) =>
        reply.WaitingFor?.Split([' ', '\'', '"', ',', '(', ')']).Contains(Far.Name) == true;

    private sealed record StoredPhoto(byte[] File, byte[] Result)
    {
        public DataTrace[] Traces => [DataTrace.OfImage("the photo", File), DataTrace.OfImage("its result", Result)];
    }
}
