using System.Collections.Concurrent;
using Millrace.Core.Objects;
using Millrace.Edge.Admission;
using Millrace.Originals;
using Millrace.Testing;
using static Millrace.Edge.Tests.Originals.OriginalsServer;
using static Millrace.Edge.Tests.Originals.TusClient;

namespace Millrace.Edge.Tests.Originals;

/// <summary>Tests that a distant bucket does not keep a large resumable upload from finishing.</summary>
public sealed class TusAssemblyTests : IAsyncLifetime
{
    private const int Parts = 20;
    private const int StoredBytes = Parts * 256 * 1024;

    private static readonly byte[] Photo = CreateImage(StoredBytes + 100);

    private readonly ConcurrentQueue<ObjectKey> _partReads = new();
    private readonly TaskCompletionSource _bucketResponds = new();
    private OriginalsServer _server = null!;
    private TusClient _upload = null!;

    public async ValueTask InitializeAsync()
    {
        _server = await StartAsync();
        _upload = await CreateAsync(_server, await _server.SignAsync(new { path = "a" }), Photo.Length);
        _server.Store.OnGet = key =>
        {
            if (!key.ToString().StartsWith(UploadParts.Prefix, StringComparison.Ordinal)) return Task.CompletedTask;
            _partReads.Enqueue(key);
            return _bucketResponds.Task;
        };
    }

    public ValueTask DisposeAsync()
    {
        _bucketResponds.TrySetResult();
        return _server.DisposeAsync();
    }

    [Fact]
    public async Task LastPatch_ReadsThePartsConcurrently()
    {
        var patch = _upload.PatchAsync(0, Photo);

        await Wait.UntilAsync(() => _partReads.Count == Parts, "all parts are being read");
        _bucketResponds.SetResult();

        Assert.Equal("204", (await patch).Outcome);
        Assert.Equal(Photo, (await _server.SendAsync("GET", "/v1/originals/a")).Body);
    }

    [Fact]
    public async Task LastPatch_WhoseClientLeaves_StillStoresTheOriginal()
    {
        await SendAndLeaveAsync();

        _bucketResponds.SetResult();

        await Wait.UntilAsync(async () => await _upload.ReadOffsetAsync() == Photo.Length, "the upload is complete");
        Assert.Equal(Photo, (await _server.SendAsync("GET", "/v1/originals/a")).Body);
    }

    [Fact]
    public async Task LastPatch_ThatIsRepeated_JoinsTheAssembly()
    {
        await SendAndLeaveAsync();

        Assert.Equal(StoredBytes, await _upload.ReadOffsetAsync());
        var retry = _upload.PatchAsync(StoredBytes, Photo[StoredBytes..]);
        await Wait.UntilAsync(() => _server.Get<AdmissionGate>().State.InFlight == 2, "the retry is admitted");
        _bucketResponds.SetResult();

        Assert.Equal(("204", $"{Photo.Length}"), ((await retry).Outcome, (await retry).Header("Upload-Offset")));
        Assert.Equal(Parts, _partReads.Count);
    }

    [Fact]
    public async Task LastPatch_ThatIsRepeatedAfterTheAssembly_Succeeds()
    {
        _bucketResponds.SetResult();
        await _upload.PatchAsync(0, Photo);

        Assert.Equal("204", (await _upload.PatchAsync(StoredBytes, Photo[StoredBytes..])).Outcome);
        Assert.Equal("409 upload-offset-mismatch", (await _upload.PatchAsync(StoredBytes, new byte[9])).Outcome);
        Assert.Equal("409 upload-offset-mismatch", (await _upload.PatchAsync(0, new byte[9])).Outcome);
        Assert.Equal(Parts, _partReads.Count);
    }

    [Fact]
    public async Task LastPatch_WhenAPartIsLost_ResumesBeforeThatPart()
    {
        _bucketResponds.SetResult();
        await _upload.PatchAsync(0, Photo[..StoredBytes]);
        Assert.Equal(StoredBytes, await _upload.ReadOffsetAsync());
        var lost = _server.Store.Keys.Last(key => key.StartsWith(UploadParts.Prefix, StringComparison.Ordinal));
        await _server.Store.DeleteAsync(ObjectKey.Parse(lost), Cancel);

        Assert.Equal(409, (await _upload.PatchAsync(StoredBytes, Photo[StoredBytes..])).Status);
        var offset = await _upload.ReadOffsetAsync();

        Assert.Equal("204", (await _upload.PatchAsync(offset, Photo[offset..])).Outcome);
        Assert.Equal(Photo, (await _server.SendAsync("GET", "/v1/originals/a")).Body);
    }

    [Fact]
    public async Task SmallChunks_ListEachPartOnlyOnce()
    {
        const int chunks = 100;
        var before = _server.Store.Listed;

        for (var offset = 0; offset < chunks; offset++)
            Assert.Equal("204", (await _upload.PatchAsync(offset, [Photo[offset]])).Outcome);

        // Background tasks also list some objects.
        Assert.InRange(_server.Store.Listed - before, 0, 5 * chunks);
    }

    private async Task SendAndLeaveAsync()
    {
        using var client = await _upload.BeginPatchAsync(0, $"Content-Length: {Photo.Length}");
        await client.SendAsync(Photo);
        await Wait.UntilAsync(() => !_partReads.IsEmpty, "the assembly has begun");
        client.Reset();
        await Wait.UntilAsync(
            () => _server.Keys.Server.Log.All.Any(entry => entry.Text.Contains("reset", StringComparison.Ordinal)),
            "the edge has noticed the reset");
    }
}
