using System.Globalization;
using Millrace.Region.Load;

namespace Millrace.Cluster.Checks;

/// <summary>
/// Typical load from one tenant: photos at a steady rate, some as durable jobs. A second tenant sends images only on
/// demand.
/// </summary>
internal sealed class OrdinaryLoad : IDisposable
{
    private const string Receiver = "main";
    private const int JobEvery = 4;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);
    private static readonly string[] Formats = ["jpeg", "webp", "png"];

    private readonly CheckContext _context;
    private readonly (string Id, string Key) _tenant;
    private readonly (string Id, string Key) _other;
    private readonly Balancer _balancer;
    private readonly JobClient _jobs;
    private readonly CancellationTokenSource _stopping = new();
    private Task _sending = Task.CompletedTask;

    private OrdinaryLoad(CheckContext context, (string Id, string Key) tenant, (string Id, string Key) other)
    {
        (_context, _tenant, _other) = (context, tenant, other);
        _balancer = new Balancer(() => context.EdgeAddresses, RequestTimeout, context.Time);
        _jobs = new JobClient(() => context.EdgeAddresses, RequestTimeout, context.Time, _ => tenant.Key);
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
        load._sending = load.SendAsync();
        return load;
    }

    /// <summary>Sends an image as the second tenant.</summary>
    public Task<ClientResponse> SendAsOtherAsync(byte[] image, string query, CancellationToken cancellationToken) =>
        _balancer.ConvertAsync(image, query, _other.Id, cancellationToken, _other.Key);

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
        _balancer.Dispose();
        _jobs.Dispose();
    }

    private static async Task<(string Id, string Key)> TenantAsync(
        CheckContext context, string name, CancellationToken cancellationToken)
    {
        var id = await context.Region.Management!.CreateTenantAsync(name, cancellationToken);
        var (key, _) = await context.Region.Management.CreateKeyAsync(id, cancellationToken);
        using var probe = new KeyProbe(context.Time);
        foreach (var edge in context.EdgeAddresses)
            await probe.WaitUntilAsync(edge, key, true, RequestTimeout, cancellationToken);
        return (id, key);
    }

    private async Task SendAsync()
    {
        var sent = new List<Task>();
        for (var number = 0; !_stopping.IsCancellationRequested; number++)
        {
            sent.RemoveAll(each => each.IsCompletedSuccessfully);
            sent.Add(SendAsync(number));
            await Task.Delay(Pause, _context.Time, CancellationToken.None);
        }
        await Task.WhenAll(sent);
    }

    private async Task SendAsync(int number)
    {
        var image = _context.Photos[number];
        var query = string.Create(
            CultureInfo.InvariantCulture, $"width={200 + (number % 400)}&format={Formats[number % Formats.Length]}");
        if (number % JobEvery != 0)
        {
            await _balancer.ConvertAsync(image, query, _tenant.Id, CancellationToken.None, _tenant.Key);
            return;
        }
        try
        {
            await _jobs.SubmitAsync(
                image, $"{query}&webhook={Receiver}", _tenant.Id, $"ordinary-{number}", CancellationToken.None);
        }
        catch (TimeoutException)
        {
            // The job could not be accepted while workers and management were down. Other checks verify client errors.
        }
    }
}
