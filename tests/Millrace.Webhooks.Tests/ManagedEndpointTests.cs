using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Core.Jobs;
using Millrace.Core.Webhooks;
using Millrace.Webhooks.Budgets;
using Millrace.Webhooks.Sending;

namespace Millrace.Webhooks.Tests;

/// <summary>Tests webhook endpoints that are configured in the management service instead of in settings.</summary>
public sealed class ManagedEndpointTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("millrace-webhooks-");
    private readonly FakeTenantDirectory _tenants = new();

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task BudgetAlert_GoesOnceToEachSubscriber_AlsoAfterARestart()
    {
        await using var receiver = await Receiver.StartAsync(204);
        var endpoint = new TenantEndpoint("a", receiver.Url, ["budget.exceeded"], [Sender.Secret]);
        _tenants.SetEndpoints(
            Sender.Tenant, endpoint, endpoint with { Name = "b" }, endpoint with { Name = "jobs", Types = [] });
        await using var sender = CreateSender();
        await sender.OpenAsync();
        var (now, cancel) = (sender.Time.GetUtcNow(), TestContext.Current.CancellationToken);
        _tenants.SetBudget(Sender.Tenant, new TenantBudget(TenantBudget.Tenant, 5, true, []).WithUsage(7, now));

        // The first scheduled attempts are lost, as in a crash directly after the deliveries were stored.
        foreach (var isLost in new[] { true, false, false })
        {
            await new BudgetAlertScanner(sender.Objects, sender.Get<IOptions<SenderOptions>>(), sender.Time, _tenants)
                .ScanAsync(cancel);
            foreach (var key in await sender.DueAsync())
            {
                var ticket = WebhookTickets.Create((await sender.Objects.GetDueAsync(key, cancel))!, 0, now);
                if (!isLost) await sender.Get<DeliveryHandler>().HandleAsync(ticket, cancel);
                await sender.Store.DeleteAsync(key, cancel);
            }
        }

        Assert.Equal([1, 1], receiver.All.CountBy(message => message.Id).Select(id => id.Value));
    }

    [Fact]
    public async Task Send_ToManagedEndpoint_IsSignedWithItsSecret()
    {
        await using var receiver = await Receiver.StartAsync(204);
        _tenants.SetEndpoints(Sender.Tenant, new TenantEndpoint("main", receiver.Url, [], [Sender.Secret]));
        await using var sender = CreateSender();
        await sender.StartAsync();

        await sender.EnqueueJobAsync();
        var heard = await receiver.NextAsync();

        var at = DateTimeOffset.FromUnixTimeSeconds(long.Parse(heard.Headers["webhook-timestamp"], null));
        var signature = WebhookSignature.Compute([WebhookSecret.Parse(Sender.Secret)!], heard.Id, at, heard.Body);
        Assert.Equal(signature, heard.Headers["webhook-signature"]);
    }

    [Theory]
    [InlineData("job.failed", false)]
    [InlineData("job.succeeded", true)]
    public async Task Send_ClosesTheJobIfNoDeliveryIsStored(string subscribed, bool staysOpen)
    {
        await using var receiver = await Receiver.StartAsync(500);
        _tenants.SetEndpoints(Sender.Tenant, new TenantEndpoint("main", receiver.Url, [subscribed], [Sender.Secret]));
        await using var sender = CreateSender();
        await sender.OpenAsync();
        var cancel = TestContext.Current.CancellationToken;
        var job = await sender.EnqueueJobAsync();
        await sender.Get<JobRepository>().MarkOpenAsync(job.Tenant, job.Id, cancel);

        await sender.Get<DeliveryHandler>().HandleAsync(JobTickets.CreateWebhook(job, 0, job.AcceptedAt), cancel);

        var entry = await sender.Store.HeadAsync(JobKeys.OpenEntry(job.Tenant, job.Id), cancel);
        Assert.Equal((staysOpen, staysOpen), (entry is not null, await sender.DeliveryAsync(job) is not null));
    }

    [Fact]
    public async Task Send_DuringSecretRotation_IsSignedWithBothSecrets()
    {
        const string Other = "whsec_AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";
        await using var receiver = await Receiver.StartAsync(204);
        _tenants.SetEndpoints(Sender.Tenant, new TenantEndpoint("main", receiver.Url, [], [Sender.Secret, Other]));
        await using var sender = CreateSender();
        await sender.StartAsync();

        await sender.EnqueueJobAsync();
        var heard = await receiver.NextAsync();

        var at = DateTimeOffset.FromUnixTimeSeconds(long.Parse(heard.Headers["webhook-timestamp"], null));
        string SignedBy(string secret) =>
            WebhookSignature.Compute([WebhookSecret.Parse(secret)!], heard.Id, at, heard.Body);
        Assert.Equal([SignedBy(Sender.Secret), SignedBy(Other)], heard.Headers["webhook-signature"].Split(' '));
    }

    [Fact]
    public async Task Send_AfterEndpointChanges_UsesNewUrl()
    {
        await using var before = await Receiver.StartAsync(204);
        await using var after = await Receiver.StartAsync(204);
        _tenants.SetEndpoints(Sender.Tenant, new TenantEndpoint("main", before.Url, [], [Sender.Secret]));
        await using var sender = CreateSender();
        await sender.OpenAsync();
        await HandleAsync(sender, await sender.EndJobAsync());
        _tenants.SetEndpoints(Sender.Tenant, new TenantEndpoint("main", after.Url, [], [Sender.Secret]));

        await HandleAsync(sender, await sender.EndJobAsync());

        Assert.Single(before.All);
        Assert.Single(after.All);
    }

    [Theory]
    [InlineData(null)]
    [InlineData(0)]
    [InlineData(3600)]
    public async Task Send_WhenEndpointMayNotBeReplicatedYet_IsDeferred(int? ageSeconds)
    {
        await using var receiver = await Receiver.StartAsync(204);
        _tenants.TimeSinceSync = ageSeconds is { } age ? TimeSpan.FromSeconds(age) : null;
        await using var sender = CreateSender();
        await sender.OpenAsync();
        var record = await sender.EndJobAsync();

        await HandleAsync(sender, record);
        var due = await sender.DueAsync();
        _tenants.SetEndpoints(Sender.Tenant, new TenantEndpoint("main", receiver.Url, [], [Sender.Secret]));
        await HandleAsync(sender, record);

        Assert.Single(due);
        Assert.Single(receiver.All);
        Assert.Equal(DeliveryState.Delivered, (await sender.DeliveryAsync(record))!.State);
    }

    [Fact]
    public async Task Send_WhenEndpointWasDeleted_FailsWithReason()
    {
        await using var sender = CreateSender();
        await sender.OpenAsync();
        var record = await sender.EndJobAsync();
        sender.Time.Advance(TimeSpan.FromSeconds(11));

        await HandleAsync(sender, record);

        var delivery = await sender.DeliveryAsync(record);
        Assert.Equal(DeliveryState.Failed, delivery!.State);
        Assert.Contains("no webhook endpoint named 'main'", delivery.Reason, StringComparison.Ordinal);
        Assert.Empty(await sender.DueAsync());
    }

    [Fact]
    public async Task Send_WhenManagementStaysUnreachable_FailsAtMaximumMessageAge()
    {
        _tenants.TimeSinceSync = null;
        await using var sender = CreateSender();
        await sender.OpenAsync();
        var record = await sender.EndJobAsync();
        sender.Time.Advance(sender.Get<IOptions<SenderOptions>>().Value.MessageAgeMax + TimeSpan.FromSeconds(1));

        await HandleAsync(sender, record);

        Assert.Equal(DeliveryState.Failed, (await sender.DeliveryAsync(record))!.State);
    }

    [Fact]
    public void Settings_WithEndpointsAndManagement_AreRejectedWithAdvice()
    {
        var sender = Sender.Create(
            _folder, [Sender.Endpoint("https://example.com/")],
            change: services => services.AddSingleton<ITenantDirectory>(_tenants));

        var thrown = Assert.Throws<OptionsValidationException>(
            () => sender.Get<IOptions<WebhookSettings>>().Value);

        Assert.Contains("/v1/account/endpoints", thrown.Message, StringComparison.Ordinal);
    }

    private Sender CreateSender() => Sender.Create(
        _folder, [], change: services => services.AddSingleton<ITenantDirectory>(_tenants));

    private static Task<bool> HandleAsync(Sender sender, Core.Jobs.JobRecord record) =>
        sender.Get<DeliveryHandler>().HandleAsync(sender.CreateTicket(record), CancellationToken.None);
}
