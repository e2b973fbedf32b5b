using System.Globalization;
using Millrace.Harness.Load;

namespace Millrace.ClusterChecks.Checks;

/// <summary>
/// Typical load from one tenant: photos at a steady rate, some as durable jobs. A second tenant sends images only on
/// demand.
/// </summary>
internal sealed class OrdinaryLoad : IDisposable
{
    private const string Receiver = "main";
    private const int JobEvery = 4;
    private const int PerSecond = 2;
    private const int InFlightMax = 400;
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);
    private static readonly string[] Formats = ["jpeg", "webp", "png"];

    private readonly CheckContext _context;
    private readonly (string Id, string Key) _tenant;
    private readonly (string Id, string Key) _other;
    private readonly ApiClient _client;
    private readonly CancellationTokenSource _stopping = new();
    private Task _sending = Task.CompletedTask;

    private OrdinaryLoad(CheckContext context, (string Id, string Key) tenant, (string Id, string Key) other)
    {
        (_context, _tenant, _other) = (context, tenant, other);
        _client = new ApiClient(() => context.EdgeAddresses, RequestTimeout) { IsStrict = true };
    }

    /// <summary>ID of the second tenant.</summary>
    public string Other => _other.Id;

    /// <summary>
    /// Creates both tenants and a webhook endpoint, and starts the load when every edge accepts their keys.
    /// </summary>
    public static async Task<OrdinaryLoad> StartAsync(CheckContext context, CancellationToken cancellationToken)
    {
        var (management, listener) = (context.Region.Management!, context.Region.WebhookReceiver!);
        var tenant = await TenantAsync(context, "ordinary", cancellationToken);
        var secret = await management.CreateEndpointAsync(
            tenant.Id, Receiver, listener.GetAddress(tenant.Id), cancellationToken);
        listener.SetSecret(tenant.Id, secret);
        var load = new OrdinaryLoad(context, tenant, await TenantAsync(context, "other", cancellationToken));
        load._sending = new Pump(InFlightMax, context.Time).RunAsync(
            () => PerSecond, load.SendAsync, load._stopping.Token);
        return load;
    }

    /// <summary>Sends an image as the second tenant.</summary>
    public Task<Reply> SendAsOtherAsync(byte[] image, string query, CancellationToken cancellationToken) =>
        _client.ConvertAsync(_other.Key, image, query, cancellationToken);

    /// <summary>Stops the load and waits for the requests in flight.</summary>
    public async Task StopAsync()
    {
        await _stopping.CancelAsync();
        await _sending;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _stopping.Cancel();
        _client.Dispose();
    }

    /// <summary>Creates a tenant, and waits until every edge accepts its key.</summary>
    public static async Task<(string Id, string Key)> TenantAsync(
        CheckContext context, string name, CancellationToken cancellationToken)
    {
        var id = await context.Region.Management!.CreateTenantAsync(name, cancellationToken);
        var (key, _) = await context.Region.Management.CreateKeyAsync(id, cancellationToken);
        using var probe = new KeyProbe(context.Time);
        foreach (var edge in context.EdgeAddresses)
            await probe.WaitUntilAsync(edge, key, true, RequestTimeout, cancellationToken);
        return (id, key);
    }

    private async Task SendAsync(int number)
    {
        var image = _context.Photos[number];
        var query = string.Create(
            CultureInfo.InvariantCulture, $"width={200 + (number % 400)}&format={Formats[number % Formats.Length]}");
        if (number % JobEvery != 0)
        {
            await _client.ConvertAsync(_tenant.Key, image, query, CancellationToken.None);
            return;
        }
        // A job may never be accepted while workers and management are down. The drills verify client errors.
        for (var start = _context.Time.GetTimestamp(); _context.Time.GetElapsedTime(start) < RequestTimeout;)
        {
            var reply = await _client.SendAsync(
                HttpMethod.Post, $"/v1/jobs?{query}&webhook={Receiver}", _tenant.Key, image, $"ordinary-{number}",
                CancellationToken.None);
            if (reply.Status is 200 or 202) return;
            if (reply.Status is not (0 or 409 or 429 or >= 500))
                throw new InvalidOperationException($"A job was rejected with {reply.Status} {reply.Code}.");
            await Task.Delay(RetryDelay, _context.Time, CancellationToken.None);
        }
    }
}
