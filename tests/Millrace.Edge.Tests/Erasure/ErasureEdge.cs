using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Objects;
using Millrace.Edge.Delivery.Cache;
using Millrace.Edge.Erasure;
using Millrace.Edge.Tasks;
using Millrace.Edge.Tests.Originals;
using Millrace.Edge.Tests.UploadEvents;
using Millrace.Imaging.Conversions;
using Millrace.Testing;

namespace Millrace.Edge.Tests.Erasure;

/// <summary>An edge with webhooks and all cache tiers, whose tasks run only when the test says so.</summary>
internal sealed class ErasureEdge(OriginalsServer server, InterruptedStore store, TemporaryDirectory cache)
    : IAsyncDisposable
{
    public OriginalsServer Server => server;

    public InterruptedStore Store => store;

    public ShiftedTime Time => server.Keys.Server.Parts.Time;

    public static async Task<ErasureEdge> StartAsync()
    {
        var cache = new TemporaryDirectory();
        var server = await OriginalsServer.StartAsync(
            OriginalsServer.CreateFeed(KeyServer.CreateWebhookExtras("here")),
            services =>
            {
                var memory = services.Last(each => each.ServiceType == typeof(IObjectStore)).ImplementationInstance;
                services.AddSingleton<IObjectStore>(new InterruptedStore((IObjectStore)memory!));
                services.AddSingleton<IConverter>(new FakeConverter(EventServer.ConvertAsync));
            },
            ("Pictures:Cache:Folder", cache["cache"]), ("Pictures:Cache:FreeBytesMin", "0"),
            ("Pictures:Cache:SharedKeep", "1.00:00:00"));
        await server.Get<TaskRunner>().StopAsync(Cancel);
        return new(server, (InterruptedStore)server.Get<IObjectStore>(), cache);
    }

    /// <summary>Uploads an image whose event has a context.</summary>
    public async Task UploadAsync(string path, int version, string context)
    {
        var query = "?webhook=here&context=" + Uri.EscapeDataString($$"""{"name":"{{context}}"}""");
        (await server.PutAsync(path + query, version)).Json();
    }

    /// <summary>Accepts an erasure as a request does, but without waiting for it.</summary>
    public async Task<ErasureId> AcceptAsync(string selected)
    {
        var request = new EraseOriginalsRequest { Prefix = selected };
        var id = ErasureId.ForOriginals(KeyServer.Tenant, request, Guid.CreateVersion7(Time.GetUtcNow()));
        var erasure = new ErasureState { Id = id, Selected = selected };
        Assert.True(await server.Get<ErasureRequests>().TryAcceptAsync(erasure, Cancel));
        return id;
    }

    /// <summary>Runs the due erasures once, and stores their progress.</summary>
    public async Task RunOnceAsync()
    {
        var list = server.Get<TaskList>();
        var due = await list.ListAsync(Cancel)
            .Where(task => task.Kind == TaskKinds.Erasure && task.DueAt <= Time.GetUtcNow()).ToListAsync(Cancel);
        var tasks = await Task.WhenAll(due.Select(async task => (await list.ReadAsync(task, Cancel))!));
        var handler = server.Get<IEnumerable<ITaskHandler>>().OfType<ErasureHandler>().Single();
        await list.ReplaceAsync(tasks, await handler.RunAsync(tasks, Cancel), Cancel);
    }

    /// <summary>Runs the tasks as a restarted process does, until a condition holds.</summary>
    public async Task RunUntilAsync(Func<Task<bool>> condition, string what)
    {
        using var runner = ActivatorUtilities.CreateInstance<TaskRunner>(server.Get<IServiceProvider>());
        await runner.StartAsync(Cancel);
        await Wait.UntilAsync(
            () =>
            {
                Time.Shift(TimeSpan.FromSeconds(1));
                runner.Wake();
                return condition();
            },
            what);
        await runner.StopAsync(Cancel);
    }

    /// <summary>Runs an erasure through its last step, which schedules the expiry of the stored result.</summary>
    public async Task<ErasureDto> FinishAsync(ErasureId id)
    {
        var list = server.Get<TaskList>();
        var earliestExpiry = Time.GetUtcNow() + ErasureId.Lifetime;
        await RunUntilAsync(() => list.ListAsync(Cancel).AnyAsync(IsExpiry, Cancel).AsTask(), "it is complete");
        var result = await server.Get<ErasureRecords>().ReadResultAsync(id, Cancel);
        Assert.NotNull(result);
        return result;

        bool IsExpiry(DurableTask task) => task.Id == id.Task && task.DueAt > earliestExpiry;
    }

    /// <summary>Returns the objects and the cache files that contain a text.</summary>
    public async Task<List<string>> FindAsync(string text)
    {
        await server.Get<ImageCache>().FlushAsync();
        var files = Directory.EnumerateFiles(cache["cache"], "*", SearchOption.AllDirectories)
            .Where(file => Contains(File.ReadAllBytes(file)));
        return [.. server.Store.Keys.Where(key => Contains(server.Store.Bytes(ObjectKey.Parse(key)))), .. files];

        bool Contains(byte[]? bytes) => bytes.AsSpan().IndexOf(Encoding.UTF8.GetBytes(text)) >= 0;
    }

    /// <summary>Returns the cached results of an image.</summary>
    public Task<List<string>> FindResultsAsync(int version) => FindAsync($$"""{"width":{{version}},"watermark":""");

    /// <summary>Requests an image, and waits until the disk and the shared cache have the result.</summary>
    public async Task CacheAsync(string path, int version)
    {
        Assert.Equal(version, (await server.ViewAsync(path)).Version);
        await Wait.UntilAsync(async () => (await FindResultsAsync(version)).Count == 2, "the result is cached");
    }

    public async ValueTask DisposeAsync()
    {
        await server.DisposeAsync();
        cache.Dispose();
    }
}
