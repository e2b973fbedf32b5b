using System.Globalization;
using System.Net;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Millrace.Core.Jobs;
using Millrace.Core.Objects;
using Millrace.Core.Tickets;
using Millrace.Core.Webhooks;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Outbound;
using Millrace.Queue.Sqlite;
using Millrace.Storage.Files;
using Millrace.Testing;
using Millrace.Webhooks.Sending;

namespace Millrace.Webhooks.Tests;

/// <summary>
/// A webhook sender with a real object store and queue in its own directory, and a clock controlled by the test.
/// Creating another sender on the same directory simulates a restart after a crash.
/// </summary>
internal sealed class Sender : IAsyncDisposable
{
    public const string Secret = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";
    public const string Tenant = "acme";

    private static readonly TimeSpan ClockStep = TimeSpan.FromMilliseconds(200);

    private readonly ServiceProvider _services;
    private readonly List<IHostedService> _started = [];

    private Sender(ServiceProvider services, FakeTimeProvider time)
    {
        _services = services;
        Time = time;
    }

    public FakeTimeProvider Time { get; }

    public ITicketQueue Queue => Get<ITicketQueue>();

    public IObjectStore Store => Get<IObjectStore>();

    public WebhookObjects Objects => Get<WebhookObjects>();

    public LogLines Log => Get<LogLines>();

    public static Sender Create(
        DirectoryInfo folder, IEnumerable<WebhookEndpointSettings> endpoints, FakeTimeProvider? time = null,
        ResolveHost? resolve = null, Action<IServiceCollection>? change = null,
        params (string Key, string Value)[] settings)
    {
        var configuration = new ConfigurationBuilder().AddInMemoryCollection(
            Settings(folder, [.. endpoints]).Concat(settings).GroupBy(pair => pair.Item1)
                .ToDictionary(pair => pair.Key, pair => (string?)pair.Last().Item2)).Build();
        time ??= new FakeTimeProvider(new DateTimeOffset(2026, 11, 25, 3, 0, 0, TimeSpan.Zero));
        var log = new LogLines();
        var services = new ServiceCollection()
            .AddSingleton<IConfiguration>(configuration)
            .AddSingleton<TimeProvider>(time)
            .AddSingleton(log)
            .AddLogging(logging => logging.AddProvider(log));
        if (resolve is not null) services.AddSingleton(resolve);
        services.AddFileObjectStore().AddSqliteQueue().AddWebhookSender(seed: 1);
        change?.Invoke(services);
        return new Sender(services.BuildServiceProvider(), time);
    }

    public static WebhookEndpointSettings Endpoint(string url, string tenant = Tenant, string name = "main") =>
        new() { Tenant = tenant, Name = name, Url = url, Secrets = [Secret] };

    public T Get<T>()
        where T : notnull => _services.GetRequiredService<T>();

    /// <summary>
    /// Opens the queue without starting background services. The test leases tickets and runs scans itself.
    /// </summary>
    public async Task OpenAsync()
    {
        await Get<SqliteTicketQueue>().StartAsync(CancellationToken.None);
    }

    /// <summary>Starts all hosted services.</summary>
    public async Task StartAsync()
    {
        foreach (var service in _services.GetServices<IHostedService>())
        {
            await service.StartAsync(CancellationToken.None);
            _started.Insert(0, service);
        }
    }

    /// <summary>Stores a finished job as a worker would.</summary>
    public async Task<JobRecord> EndJobAsync(
        string webhook = "main", string tenant = Tenant, bool failed = false, bool cancelled = false)
    {
        var id = Guid.CreateVersion7(Time.GetUtcNow());
        var record = new JobRecord
        {
            Id = id,
            Tenant = tenant,
            AcceptedAt = Time.GetUtcNow(),
            ExpiresAt = Time.GetUtcNow().AddDays(1),
            Source = new(JobKeys.Source(tenant, id), new string('a', 64), 1, new(ImageFormat.Png, 1, 1, 1, false, 1)),
            Transforms = [new("result", "width=300"), new("card", "width=30")],
            Webhook = webhook,
        };
        var objects = Get<JobRepository>();
        await objects.CreateAsync(record, CancellationToken.None);
        await objects.FinishAsync(Outcome(record, failed, cancelled), CancellationToken.None);
        return record;
    }

    public Ticket CreateTicket(JobRecord record) => JobTickets.CreateWebhook(record, cell: 0, Time.GetUtcNow());

    /// <summary>Stores a finished job and enqueues its webhook ticket.</summary>
    public async Task<JobRecord> EnqueueJobAsync(string webhook = "main", string tenant = Tenant)
    {
        var record = await EndJobAsync(webhook, tenant);
        Assert.Equal(
            EnqueueOutcome.Stored,
            await Queue.EnqueueAsync(CreateTicket(record), TestContext.Current.CancellationToken));
        return record;
    }

    public Task<WebhookDelivery?> DeliveryAsync(JobRecord record) =>
        Objects.GetDeliveryAsync(record.Tenant, record.Id, CancellationToken.None);

    /// <summary>Waits until the job's delivery meets a condition.</summary>
    /// <param name="moves">Whether to advance the clock while waiting, so that scheduled attempts become due.</param>
    public async Task<WebhookDelivery> UntilAsync(
        JobRecord record, Func<WebhookDelivery, bool> holds, bool moves = false)
    {
        var start = TimeProvider.System.GetTimestamp();
        while (TimeProvider.System.GetElapsedTime(start) < Wait.DefaultTimeout)
        {
            var delivery = await DeliveryAsync(record);
            if (delivery is not null && holds(delivery)) return delivery;
            if (moves) Time.Advance(await IsIdleAsync() ? delivery?.NextAt - Time.GetUtcNow() ?? ClockStep : ClockStep);
            await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System, CancellationToken.None);
        }
        throw new TimeoutException("Timed out waiting for the delivery. Log: " + string.Join('\n', Log));
    }

    public async Task<List<ObjectKey>> DueAsync()
    {
        var keys = new List<ObjectKey>();
        await foreach (var head in Store.ListAsync(WebhookKeys.Due, null, CancellationToken.None)) keys.Add(head.Key);
        return keys;
    }

    /// <summary>Waits until the given number of attempts is scheduled.</summary>
    public async Task UntilDueAsync(int count)
    {
        var start = TimeProvider.System.GetTimestamp();
        while ((await DueAsync()).Count != count)
        {
            Assert.True(
                TimeProvider.System.GetElapsedTime(start) < Wait.DefaultTimeout,
                $"Timed out waiting for {count} scheduled attempts.");
            await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System, CancellationToken.None);
        }
    }

    // The clock can safely jump when no message is in flight and exactly one future attempt is scheduled.
    private async Task<bool> IsIdleAsync() =>
        _started.OfType<SendLoop>().Single().InFlight == 0 && await DueAsync() is [var due]
        && WebhookKeys.ParseDueTime(due) > Time.GetUtcNow();

    public async ValueTask DisposeAsync()
    {
        foreach (var service in _started)
        {
            var stopping = service.StopAsync(CancellationToken.None);
            // Stopping may depend on timers, so the clock must keep advancing.
            while (!stopping.IsCompleted)
            {
                Time.Advance(TimeSpan.FromSeconds(1));
                await Task.Delay(TimeSpan.FromMilliseconds(5), TimeProvider.System, CancellationToken.None);
            }
            await stopping;
        }
        await _services.DisposeAsync();
    }

    private static JobOutcome Outcome(JobRecord record, bool failed, bool cancelled)
    {
        if (cancelled) return JobOutcome.Cancelled(record.Tenant, record.Id, record.Id, record.AcceptedAt);
        var failure = new JobFailure(ConversionFailure.TooManyPixels, "It has 144 megapixels.");
        var outcome = JobOutcome.Failed(record, failure, record.Id, 1, record.AcceptedAt);
        if (failed) return outcome;
        var key = JobKeys.Result(record.Tenant, record.Id, record.Id, 0);
        var result = new JobResult(key, 7, new string('b', 64), ImageFormat.Webp, 3, 2, 1);
        return outcome with
        {
            Transforms = [.. record.Transforms.Select(each => new TransformOutcome(each.Name, result, null))],
        };
    }

    private static List<(string, string)> Settings(DirectoryInfo folder, WebhookEndpointSettings[] endpoints)
    {
        var settings = new List<(string, string)>
        {
            ("Storage:Files:Folder", Path.Combine(folder.FullName, "objects")),
            ("Storage:Files:FreeBytesMin", "0"),
            ("Webhooks:Sender:Timeout", "00:01:00"),
            ("Webhooks:Sender:LookInterval", "00:00:00.1"),
            ("Queue:Sqlite:Folder", Path.Combine(folder.FullName, "queue")),
            ("Outbound:AllowHttp", "true"),
            ("Outbound:AllowedNetworks:0", $"{IPAddress.Loopback}/32"),
        };
        foreach (var (index, endpoint) in endpoints.Index())
        {
            var place = "Webhooks:Endpoints:" + index.ToString(CultureInfo.InvariantCulture);
            settings.Add(($"{place}:Tenant", endpoint.Tenant));
            settings.Add(($"{place}:Name", endpoint.Name));
            settings.Add(($"{place}:Url", endpoint.Url));
            settings.AddRange(List($"{place}:Secrets", endpoint.Secrets));
            settings.AddRange(List($"{place}:SecretFiles", endpoint.SecretFiles));
            settings.AddRange(List($"{place}:Types", endpoint.Types));
        }
        return settings;
    }

    private static IEnumerable<(string, string)> List(string place, IReadOnlyList<string> values) =>
        values.Index().Select(one => ($"{place}:{one.Index}", one.Item));
}
