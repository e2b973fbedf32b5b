using System.Text.Json.Nodes;
using Millrace.Engines;
using Millrace.Harness.Load;

namespace Millrace.Harness.Running;

/// <summary>
/// The external services of a region: brokers and, optionally, an object store, a usage ledger and a webhook receiver.
/// </summary>
internal sealed class RegionEngines : IAsyncDisposable
{
    private RabbitCluster? _brokers;

    /// <exception cref="InvalidOperationException">The brokers have not been started.</exception>
    public RabbitCluster Brokers => _brokers ?? throw new InvalidOperationException("The brokers have not started.");

    /// <summary>The object store, or null if the region has no storage nodes.</summary>
    public RegionStore? Store { get; private set; }

    /// <summary>The Storage:S3 section for the region's bucket, or null if there is none.</summary>
    public JsonObject? BucketSettings { get; private set; }

    /// <summary>The webhook receiver, or null if durable jobs or webhooks are disabled.</summary>
    public RecordingReceiver? WebhookReceiver { get; private set; }

    /// <summary>The usage ledger, or null if the region has none.</summary>
    public RegionLedger? Ledger { get; private set; }

    /// <summary>Starts the configured services concurrently.</summary>
    public Task StartAsync(RegionOptions options, CancellationToken cancellationToken) => Task.WhenAll(
        StartBrokersAsync(options, cancellationToken), StartLedgerAsync(options),
        StartStoreAsync(options, cancellationToken), StartWebhookReceiverAsync(options));

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (WebhookReceiver is not null) await WebhookReceiver.DisposeAsync();
        if (Ledger is not null) await Ledger.DisposeAsync();
        if (Store is not null) await Store.DisposeAsync();
        if (_brokers is not null) await _brokers.DisposeAsync();
    }

    private async Task StartBrokersAsync(RegionOptions options, CancellationToken cancellationToken) =>
        _brokers = await RabbitCluster.StartAsync(
            Path.Combine(options.Folder, "brokers"), options.Hosts("broker", options.Brokers), cancellationToken);

    private async Task StartLedgerAsync(RegionOptions options)
    {
        if (!options.HasLedger) return;
        Ledger = await RegionLedger.StartAsync(Path.Combine(options.Folder, "ledger"), options.HostOf("ledger"));
    }

    private async Task StartStoreAsync(RegionOptions options, CancellationToken cancellationToken)
    {
        if (options.StoreEndpoint is { } endpoint) BucketSettings = RegionStore.Describe(endpoint);
        if (options.StorageNodes == 0) return;
        Store = await RegionStore.StartAsync(
            Path.Combine(options.Folder, "store"), options.HostOf("store"),
            options.Hosts("store", options.StorageNodes), cancellationToken);
        BucketSettings = Store.Settings["S3"]!.AsObject();
    }

    private async Task StartWebhookReceiverAsync(RegionOptions options)
    {
        if (options is { Webhooks: true, HasStore: true })
            WebhookReceiver = await RecordingReceiver.StartAsync(options.Root, options.EarHost);
    }
}
