using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Core.Webhooks;
using Millrace.Outbound;

namespace Millrace.Webhooks.Endpoints;

/// <summary>
/// Provides webhook endpoints and their secrets. They come from management, or from the settings if the service runs
/// without API keys.
/// </summary>
public sealed class EndpointDirectory
{
    private const int SecretFileBytesMax = 1024;

    // Tolerated clock skew between an edge and a sender.
    private static readonly TimeSpan ClockMargin = TimeSpan.FromSeconds(10);

    private readonly Dictionary<(string, string), IReadOnlyList<WebhookSecret>> _secrets = [];
    private readonly WebhookDestinations _destinations;
    private readonly ITenantDirectory? _tenants;
    private readonly TimeProvider _time;

    /// <summary>Initializes the directory and reads the secret files.</summary>
    /// <exception cref="InvalidDataException">
    /// A file is missing or contains no valid secret. The message names the file.
    /// </exception>
    public EndpointDirectory(
        IOptions<WebhookSettings> settings, WebhookDestinations destinations, TimeProvider time,
        ITenantDirectory? tenants = null)
    {
        (_destinations, _time, _tenants) = (destinations, time, tenants);
        foreach (var each in settings.Value.Endpoints)
        {
            _secrets[(each.Tenant, each.Name)] =
                [.. each.Secrets.Select(text => WebhookSecret.Parse(text)!), .. each.SecretFiles.Select(ReadFile)];
        }
    }

    /// <summary>Resolves a job's webhook to an endpoint and its signing secrets.</summary>
    /// <param name="webhook">The endpoint name or URL given in the job.</param>
    /// <param name="acceptedAt">The time at which an edge accepted the job. The endpoint existed at that time.</param>
    internal EndpointResolution Find(string tenant, string webhook, DateTimeOffset acceptedAt)
    {
        // Check that the tenant data is up to date before the lookup. In the opposite order, an update between the two
        // steps could cause a valid endpoint to be rejected permanently.
        var isSettled = _tenants is null || _time.GetUtcNow() - _tenants.TimeSinceSync > acceptedAt + ClockMargin;
        var choice = _destinations.Find(tenant, webhook);
        var secrets = choice.Endpoint is { } endpoint ? GetSecrets(endpoint) : [];
        return choice.Endpoint is null || secrets.Count > 0
            ? new(choice, secrets, isSettled)
            : new(new(null, null, "The webhook endpoint has no signing secret."), [], isSettled);
    }

    private IReadOnlyList<WebhookSecret> GetSecrets(WebhookEndpoint endpoint)
    {
        if (_tenants is null) return _secrets[(endpoint.Tenant, endpoint.Name)];
        var current = _tenants.GetExtras(endpoint.Tenant)?.Endpoints.FirstOrDefault(each => each.Name == endpoint.Name);
        return current is null ? [] : [.. current.Secrets.Select(WebhookSecret.Parse).OfType<WebhookSecret>()];
    }

    private static WebhookSecret ReadFile(string path)
    {
        try
        {
            var file = new FileInfo(path);
            var text = file.Length <= SecretFileBytesMax ? File.ReadAllText(path).Trim() : "";
            return WebhookSecret.Parse(text) ?? throw new InvalidDataException(
                $"Webhooks:Endpoints: The file '{path}' must contain {WebhookSecret.Allowed}.");
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException
            && exception is not InvalidDataException)
        {
            var reason = $"Webhooks:Endpoints: The file '{path}' could not be read: {exception.Message}";
            throw new InvalidDataException(reason, exception);
        }
    }
}

/// <summary>A resolved webhook with its signing secrets.</summary>
/// <param name="Webhook">The target, or the reason that the webhook is rejected.</param>
/// <param name="Secrets">One or two secrets. Empty if the webhook is rejected.</param>
/// <param name="IsSettled">
/// Whether a rejection is final. False while the edge might know an endpoint that this process has not yet received
/// from management.
/// </param>
internal sealed record EndpointResolution(
    WebhookResolution Webhook, IReadOnlyList<WebhookSecret> Secrets, bool IsSettled);
