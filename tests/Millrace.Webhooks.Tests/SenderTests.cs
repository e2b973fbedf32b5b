using System.Net;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Millrace.Core.Availability;
using Millrace.Core.Jobs;
using Millrace.Core.Membership;
using Millrace.Core.Objects;
using Millrace.Core.Webhooks;
using Millrace.Testing;
using Millrace.Webhooks.Endpoints;
using Millrace.Webhooks.Sending;

namespace Millrace.Webhooks.Tests;

public sealed class SenderTests : IDisposable
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("millrace-webhooks-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task Send_FinishedJob_IsDeliveredSignedAndLogged()
    {
        await using var receiver = await Receiver.StartAsync(204);
        await using var sender = Sender.Create(_folder, [Sender.Endpoint(receiver.Url)]);
        await sender.StartAsync();

        var record = await sender.EnqueueJobAsync();
        var heard = await receiver.NextAsync();
        var delivery = await sender.UntilAsync(record, each => each.State == DeliveryState.Delivered);

        Assert.Equal(("POST", "/hook"), (heard.Method, heard.Path));
        Assert.Equal("application/json; charset=utf-8", heard.Headers["content-type"]);
        Assert.Equal(WebhookEvents.GetMessageId(record.Id, WebhookEvent.Succeeded), heard.Id);
        var at = DateTimeOffset.FromUnixTimeSeconds(long.Parse(heard.Headers["webhook-timestamp"], null));
        var signature = WebhookSignature.Compute([WebhookSecret.Parse(Sender.Secret)!], heard.Id, at, heard.Body);
        Assert.Equal(signature, heard.Headers["webhook-signature"]);
        Assert.False(heard.Headers.ContainsKey("traceparent"));
        using var body = JsonDocument.Parse(heard.Body);
        Assert.Equal("job.succeeded", body.RootElement.GetProperty("type").GetString());
        Assert.Equal((1, 204), (delivery.Tries, delivery.Log.Single().Status));
        Assert.DoesNotContain(sender.Log.All, line => line.Text.Contains("MfKQ", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Send_WithSecretAndSecretFile_SignsWithBoth()
    {
        var other = "whsec_" + System.Convert.ToBase64String([.. Enumerable.Range(0, 32).Select(i => (byte)i)]);
        var file = Path.Combine(_folder.FullName, "secret");
        await File.WriteAllTextAsync(file, other + "\n", TestContext.Current.CancellationToken);
        await using var receiver = await Receiver.StartAsync(200);
        await using var sender = Sender.Create(
            _folder, [Sender.Endpoint(receiver.Url) with { SecretFiles = [file] }]);
        await sender.StartAsync();

        await sender.EnqueueJobAsync();
        var heard = await receiver.NextAsync();

        Assert.Equal(2, heard.Headers["webhook-signature"].Split(' ').Distinct().Count());
    }

    [Theory]
    [InlineData(500)]
    [InlineData(302)]
    [InlineData(404)]
    [InlineData(429)]
    public async Task Send_WhenReceiverFails_RetriesWithSameId(int status)
    {
        await using var receiver = await Receiver.StartAsync(status, status, 200);
        await using var sender = Sender.Create(_folder, [Sender.Endpoint(receiver.Url)]);
        await sender.StartAsync();
        var record = await sender.EnqueueJobAsync();

        var first = await receiver.NextAsync();
        var pending = await sender.UntilAsync(record, each => each.Tries == 1);
        Assert.InRange(pending.NextAt!.Value - sender.Time.GetUtcNow(), 4 * Second, 6 * Second);
        var delivered = await sender.UntilAsync(
            record, each => each.State == DeliveryState.Delivered, moves: true);

        Assert.Equal([status, status, 200], delivered.Log.Select(one => one.Status!.Value));
        Assert.All(receiver.All, heard => Assert.Equal(first.Id, heard.Id));
        Assert.All(receiver.All, heard => Assert.Equal(first.Body, heard.Body));
        await sender.UntilDueAsync(0);
    }

    [Fact]
    public async Task Send_WhenAllAttemptsFail_FailsAndCanBeReplayed()
    {
        await using var receiver = await Receiver.StartAsync(
            500, 500, 500, 500, 500, 500, 500, 500, 500, 500, 200);
        await using var sender = Sender.Create(_folder, [Sender.Endpoint(receiver.Url)]);
        await sender.StartAsync();
        var begun = sender.Time.GetUtcNow();
        var record = await sender.EnqueueJobAsync();

        var failed = await sender.UntilAsync(record, each => each.State == DeliveryState.Failed, moves: true);
        Assert.InRange(sender.Time.GetUtcNow() - begun, TimeSpan.FromHours(75), TimeSpan.FromHours(92));
        Assert.Equal(10, receiver.All.Count);
        Assert.NotEqual("", failed.Reason);

        // After an hour, the endpoint's circuit breaker allows a probe again.
        sender.Time.Advance(TimeSpan.FromHours(1));
        await sender.Objects.PutAsync(
            new WebhookDue(record.Tenant, record.Id, sender.Time.GetUtcNow(), IsReplay: true), CancellationToken.None);
        var delivered = await sender.UntilAsync(record, each => each.State == DeliveryState.Delivered, moves: true);

        Assert.Equal((1, 11), (delivered.Tries, delivered.Log.Count));
        Assert.Single(receiver.All.Select(heard => heard.Id).Distinct());
    }

    [Fact]
    public async Task Send_After410_DisablesEndpointUntilReplaySucceeds()
    {
        await using var receiver = await Receiver.StartAsync(410, 200);
        await using var sender = Sender.Create(_folder, [Sender.Endpoint(receiver.Url)]);
        await sender.StartAsync();

        var first = await sender.EnqueueJobAsync();
        await sender.UntilAsync(first, each => each.State == DeliveryState.Failed);
        await Wait.UntilAsync(
            () => sender.Log.All.Any(line => line.Text.Contains("was disabled", StringComparison.Ordinal)),
            "the endpoint is disabled");
        var second = await sender.EnqueueJobAsync();
        var skipped = await sender.UntilAsync(second, each => each.State == DeliveryState.Failed);
        Assert.Contains("is disabled", skipped.Reason, StringComparison.Ordinal);
        Assert.Single(receiver.All);

        await sender.Objects.PutAsync(
            new WebhookDue(first.Tenant, first.Id, sender.Time.GetUtcNow(), IsReplay: true), CancellationToken.None);
        await sender.UntilAsync(first, each => each.State == DeliveryState.Delivered, moves: true);
        var third = await sender.EnqueueJobAsync();
        await sender.UntilAsync(third, each => each.State == DeliveryState.Delivered);
    }

    [Fact]
    public async Task Send_WhenHostResolvesToDisallowedLoopback_DoesNotConnect()
    {
        await using var receiver = await Receiver.StartAsync(200);
        var port = new Uri(receiver.Url).Port;
        await using var sender = Sender.Create(
            _folder, [Sender.Endpoint($"http://hooks.example:{port}/")],
            resolve: (_, _) => Task.FromResult<IPAddress[]>([IPAddress.Parse("127.0.0.1")]),
            settings: ("Outbound:AllowedNetworks:0", "10.99.0.0/16"));
        await sender.StartAsync();

        var record = await sender.EnqueueJobAsync();
        var delivery = await sender.UntilAsync(record, each => each.Tries == 1);

        Assert.Equal("The host has no public IP address.", delivery.Log.Single().Reason);
        Assert.Empty(receiver.All);
    }

    [Fact]
    public async Task Send_WhenResponseBodyIsEndless_SucceedsAfterHeaders()
    {
        await using var receiver = await Receiver.StartAsync(async context =>
        {
            var block = new byte[64 * 1024];
            while (!context.RequestAborted.IsCancellationRequested)
                await context.Response.Body.WriteAsync(block, context.RequestAborted);
        });
        await using var sender = Sender.Create(_folder, [Sender.Endpoint(receiver.Url)]);
        await sender.StartAsync();

        var record = await sender.EnqueueJobAsync();

        await sender.UntilAsync(record, each => each.State == DeliveryState.Delivered);
    }

    [Fact]
    public async Task Send_WhenReceiverHangs_TimesOut()
    {
        await using var receiver = await Receiver.StartAsync(HangAsync);
        await using var sender = Sender.Create(_folder, [Sender.Endpoint(receiver.Url)]);
        await sender.StartAsync();

        var record = await sender.EnqueueJobAsync();
        await receiver.NextAsync();
        sender.Time.Advance(60 * Second);
        var delivery = await sender.UntilAsync(record, each => each.Tries == 1);

        Assert.Equal((null, 60_000L), (delivery.Log.Single().Status, delivery.Log.Single().DurationMs));
    }

    [Fact]
    public async Task Send_WhenOneReceiverHangs_DoesNotDelayOtherTenants()
    {
        await using var dead = await Receiver.StartAsync(HangAsync);
        await using var healthy = await Receiver.StartAsync(200);
        await using var sender = Sender.Create(
            _folder, [Sender.Endpoint(dead.Url, "dead"), Sender.Endpoint(healthy.Url)],
            settings: [("Webhooks:Sender:TenantConcurrency", "2"), ("Webhooks:Sender:TenantWaitingMax", "3"),
                ("Webhooks:Sender:Concurrency", "8")]);
        await sender.StartAsync();

        // Enqueues far more messages than the sender can hold, ahead of the healthy tenant's. The clock is stopped.
        for (var i = 0; i < 30; i++) await sender.EnqueueJobAsync(tenant: "dead");
        var record = await sender.EnqueueJobAsync();
        await healthy.NextAsync();
        await sender.UntilAsync(record, each => each.State == DeliveryState.Delivered);

        await sender.UntilDueAsync(25);
        Assert.Equal(2, dead.All.Count);
    }

    [Fact]
    public async Task Send_WhenReceiverKeepsFailing_OpensCircuitAndDefers()
    {
        await using var receiver = await Receiver.StartAsync(500);
        await using var sender = Sender.Create(
            _folder, [Sender.Endpoint(receiver.Url)], settings: ("Webhooks:Sender:TenantConcurrency", "1"));
        await sender.OpenAsync();
        var handler = sender.Get<DeliveryHandler>();

        for (var i = 0; i < 20; i++)
        {
            Assert.True(
                await handler.HandleAsync(sender.CreateTicket(await sender.EndJobAsync()), CancellationToken.None));
        }

        Assert.Equal(EndpointCircuit.FailuresMax, receiver.All.Count);
        Assert.Equal(20, (await sender.DueAsync()).Count);
    }

    [Fact]
    public async Task Send_UnsubscribedEventType_SendsNothing()
    {
        await using var receiver = await Receiver.StartAsync(200);
        await using var sender = Sender.Create(
            _folder, [Sender.Endpoint(receiver.Url) with { Types = ["job.failed"] }]);
        await sender.OpenAsync();
        var handler = sender.Get<DeliveryHandler>();

        await handler.HandleAsync(sender.CreateTicket(await sender.EndJobAsync()), CancellationToken.None);
        await handler.HandleAsync(
            sender.CreateTicket(await sender.EndJobAsync(cancelled: true)), CancellationToken.None);
        await handler.HandleAsync(sender.CreateTicket(await sender.EndJobAsync(failed: true)), CancellationToken.None);

        using var body = JsonDocument.Parse(receiver.All.Single().Body);
        Assert.Equal("job.failed", body.RootElement.GetProperty("type").GetString());
        var problem = body.RootElement.GetProperty("data").GetProperty("transforms")[0].GetProperty("problem");
        Assert.Equal("urn:millrace:problem:too-many-pixels", problem.GetProperty("type").GetString());
    }

    [Fact]
    public async Task Send_ToRemovedEndpoint_FailsWithReason()
    {
        await using var sender = Sender.Create(_folder, []);
        await sender.OpenAsync();
        var record = await sender.EndJobAsync();

        await sender.Get<DeliveryHandler>().HandleAsync(sender.CreateTicket(record), CancellationToken.None);

        var delivery = await sender.DeliveryAsync(record);
        Assert.Equal((DeliveryState.Failed, "There is no webhook endpoint named 'main'."),
            (delivery!.State, delivery.Reason));
    }

    [Fact]
    public async Task Send_TicketWithoutJob_IsDiscarded()
    {
        await using var sender = Sender.Create(_folder, []);
        await sender.OpenAsync();
        var record = await sender.EndJobAsync();
        var ticket = sender.CreateTicket(record) with { Tenant = "nobody" };

        Assert.True(await sender.Get<DeliveryHandler>().HandleAsync(ticket, CancellationToken.None));
    }

    [Fact]
    public async Task Send_TicketWithoutJob_IsRequeuedUntilTheStoreIsConfirmed()
    {
        await using var sender = Sender.Create(
            _folder, [], change: services => services.AddSingleton(new StoreConfirmation(() => false)));
        await sender.OpenAsync();
        var ticket = sender.CreateTicket(await sender.EndJobAsync()) with { Tenant = "nobody" };

        await Assert.ThrowsAnyAsync<IOException>(
            () => sender.Get<DeliveryHandler>().HandleAsync(ticket, CancellationToken.None));
    }

    [Fact]
    public async Task Messages_CountAsBadOnlyWhenSenderFails()
    {
        await using var receiver = await Receiver.StartAsync(500);
        await using var sender = Sender.Create(_folder, [Sender.Endpoint(receiver.Url)]);
        await sender.StartAsync();
        await sender.EnqueueJobAsync();
        var broken = await sender.EndJobAsync();
        await sender.Store.PutAsync(
            JobKeys.Record(broken.Tenant, broken.Id), "{\"v\":2}"u8.ToArray(), PutMode.Replace, CancellationToken.None);
        await sender.Queue.EnqueueAsync(sender.CreateTicket(broken), CancellationToken.None);

        await sender.UntilDueAsync(1);
        var tally = sender.Get<ResponseCounters>().GetCounter(ServiceDefinition.Webhooks);
        await Wait.UntilAsync(() => tally.Read()[^1].Counts.Eligible == 2, "both messages are counted");

        // A receiver failure counts as good, because the sender stored the next attempt.
        Assert.Equal(new ResponseCounts(1, 1, 0, 0), tally.Read()[^1].Counts);
    }

    [Fact]
    public async Task Send_DuplicateTicket_IsNotSentTwice()
    {
        await using var receiver = await Receiver.StartAsync(500, 200);
        await using var sender = Sender.Create(_folder, [Sender.Endpoint(receiver.Url)]);
        await sender.OpenAsync();
        var handler = sender.Get<DeliveryHandler>();
        var ticket = sender.CreateTicket(await sender.EndJobAsync());

        await handler.HandleAsync(ticket, CancellationToken.None);
        await handler.HandleAsync(ticket, CancellationToken.None);
        Assert.Single(receiver.All);
        Assert.Single(await sender.DueAsync());
        sender.Time.Advance(10 * Second);
        await handler.HandleAsync(ticket, CancellationToken.None);
        await handler.HandleAsync(ticket, CancellationToken.None);

        Assert.Equal(2, receiver.All.Count);
    }

    [Fact]
    public async Task Sweep_DeletesOldDeliveries()
    {
        await using var receiver = await Receiver.StartAsync(200);
        await using var sender = Sender.Create(_folder, [Sender.Endpoint(receiver.Url)]);
        await sender.OpenAsync();
        var record = await sender.EndJobAsync();
        await sender.Get<DeliveryHandler>().HandleAsync(sender.CreateTicket(record), CancellationToken.None);
        var sweep = sender.Get<Webhooks.Retries.DeliveryLogSweeper>();

        sender.Time.Advance(TimeSpan.FromDays(29));
        await sweep.SweepAsync(CancellationToken.None);
        var early = await sender.DeliveryAsync(record);
        sender.Time.Advance(TimeSpan.FromDays(2));
        await sweep.SweepAsync(CancellationToken.None);

        Assert.NotNull(early);
        Assert.Null(await sender.DeliveryAsync(record));
    }

    [Fact]
    public async Task Sweep_BeyondBatchLimit_ReportsMoreWorkUntilDone()
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var sender = Sender.Create(_folder, [], settings: ("Webhooks:Sender:SweepMax", "2"));
        await sender.OpenAsync();
        var (store, now) = (sender.Get<IObjectStore>(), sender.Time.GetUtcNow());
        for (var i = 0; i < 5; i++)
        {
            var key = WebhookKeys.GetDeliveryKey("tenant-" + (i % 2), Guid.CreateVersion7(now.AddDays(-31)));
            await store.PutAsync(key, "{}"u8.ToArray(), PutMode.Create, CancellationToken.None);
        }
        sender.Time.Advance(TimeSpan.FromDays(31));

        var sweeps = 1;
        while (await sender.Get<Webhooks.Retries.DeliveryLogSweeper>().SweepAsync(CancellationToken.None))
        {
            Assert.True(
                ++sweeps < 9);
        }

        Assert.Empty(await store.ListAsync(WebhookKeys.Deliveries, null, cancel).ToListAsync(cancel));
    }

    [Fact]
    public void Settings_WithUnreadableSecretFile_NameFile()
    {
        var endpoint = Sender.Endpoint("https://example.com/") with { Secrets = [], SecretFiles = ["/nowhere/secret"] };
        var sender = Sender.Create(_folder, [endpoint]);

        var thrown = Assert.Throws<InvalidDataException>(() => sender.Get<EndpointDirectory>());

        Assert.Contains("/nowhere/secret", thrown.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Settings_WhenInvalid_ReportEveryFailure()
    {
        var sender = Sender.Create(_folder, [Sender.Endpoint("https://10.0.0.1/"), Sender.Endpoint("gopher://x/")]);

        var thrown = Assert.Throws<OptionsValidationException>(
            () => sender.Get<IOptions<WebhookSettings>>().Value);

        Assert.Equal(3, thrown.Failures.Count());
    }

    private static async Task HangAsync(HttpContext context)
    {
        var end = new TaskCompletionSource();
        await using var ending = context.RequestAborted.Register(() => end.TrySetResult());
        await end.Task;
    }
}
