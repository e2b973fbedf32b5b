using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Core.Webhooks;
using Millrace.Edge.Tasks;
using Millrace.Edge.UploadEvents;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Info;
using Millrace.Testing;

namespace Millrace.Edge.Tests.UploadEvents;

/// <summary>An open edge with a shared cache. The test acts as the worker of its jobs.</summary>
internal sealed class EventServer(JobServer server) : IAsyncDisposable
{
    public JobServer Server => server;

    public MemoryObjectStore Store => server.Store;

    /// <summary>The jobs that <see cref="WorkAsync"/> has finished.</summary>
    public Dictionary<Guid, JobRecord> Jobs { get; } = [];

    public static JobServerParts CreateParts() => new()
    {
        Services = services => services.AddSingleton<IConverter>(new FakeConverter(ConvertAsync)),
    };

    public static async Task<EventServer> StartAsync(JobServerParts? parts = null) =>
        new(await JobServer.StartAsync(parts ?? CreateParts(), ("Pictures:Cache:SharedKeep", "7.00:00:00")));

    public Task<ImageReply> PutAsync(string target, int width = 40, params (string Name, string Value)[] headers) =>
        ImageReply.ReadAsync(
            server.SendAsync(HttpMethod.Put, target, FakeImages.Body(FakeImages.Png(width)), headers));

    public Task<ImageReply> PostAsync(string action, object body) =>
        ImageReply.ReadAsync(server.SendAsync(HttpMethod.Post, "/v1/originals:" + action, JsonContent.Create(body)));

    public Task<ImageReply> GetAsync(string target, string accept = "*/*") =>
        ImageReply.ReadAsync(server.GetAsync(target, ("Accept", accept)));

    public Task<ImageReply> ViewAsync(string options, string accept = "*/*") =>
        GetAsync($"/unsafe/{options}/plain/original:///a.png", accept);

    public IEnumerable<string> GetKeys(string prefix) =>
        Store.Keys.Where(key => key.StartsWith(prefix, StringComparison.Ordinal));

    /// <summary>Returns the stored deliveries of a path.</summary>
    public List<WebhookDelivery> GetDeliveries(string path = "a.png") =>
    [
        .. GetKeys(WebhookKeys.Deliveries)
            .Select(key => WebhookSerializer.ReadDelivery(Store.Bytes(ObjectKey.Parse(key)))!)
            .Where(delivery => delivery.GetOriginal()?.Path == path),
    ];

    /// <summary>Returns the data of a path's only event, which must be scheduled for delivery.</summary>
    public JsonElement GetEvent(string path = "a.png")
    {
        var delivery = Assert.Single(GetDeliveries(path));
        Assert.Contains(GetKeys(WebhookKeys.Due), key => key.Contains($"{delivery.Id:N}", StringComparison.Ordinal));
        var message = JsonElement.Parse(delivery.Body!);
        Assert.Equal("original.stored", message.GetProperty("type").GetString());
        return message.GetProperty("data");
    }

    /// <summary>Finishes the jobs that are in the queue.</summary>
    public async Task WorkAsync(Func<JobTransform, JobFailure?>? fails = null)
    {
        while (!server.Queue.IsEmpty)
        {
            var ticket = await server.Queue.TakeAsync();
            try
            {
                if (await server.Objects.GetRecordAsync(ticket.Tenant, ticket.Id, Cancel) is not { } record) continue;
                Jobs[ticket.Id] = record;
                await server.EndAsync(ticket, fails);
            }
            catch (ObjectStoreException)
            {
                server.Queue.Add(ticket);
                return;
            }
        }
    }

    /// <summary>Works and lets time pass until no upload is pending.</summary>
    public Task SettleAsync(Func<JobTransform, JobFailure?>? fails = null) => Wait.UntilAsync(
        async () =>
        {
            await WorkAsync(fails);
            server.Parts.Time.Shift(TimeSpan.FromSeconds(11));
            await server.App.Services.GetRequiredService<TaskRunner>().ScanAsync(Cancel);
            return !GetKeys(PendingUploads.Prefix).Any();
        },
        "no upload is pending");

    public Task WaitForJobAsync() => Wait.UntilAsync(() => GetKeys(JobKeys.Open).Any(), "a job is accepted");

    public ValueTask DisposeAsync() => server.DisposeAsync();

    public static Task<ConversionOutcome> ConvertAsync(ConversionRequest request, CancellationToken cancellationToken)
    {
        if (request.Operation == KernelOperation.Convert) return VersionEcho.ConvertAsync(request, cancellationToken);
        var metadata = new ImageMetadata { Thumbhash = request.Info.Parts == InfoParts.Thumbhash ? [1, 2, 3] : null };
        var image = ConvertedImage.FromMetadata(metadata, new(Imaging.Formats.ImageFormat.Png, 40, 30));
        return Task.FromResult(ConversionOutcome.From(image, default));
    }
}
