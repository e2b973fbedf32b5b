using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using Millrace.Configuration;
using Millrace.Core.Webhooks;

namespace Millrace.Outbound;

/// <summary>Registers the services for outbound requests to untrusted URLs.</summary>
public static class OutboundServices
{
    /// <summary>
    /// Registers <see cref="GuardedClient"/> with options from the <c>Outbound</c> section. Also registers
    /// <see cref="TimeProvider"/> and the system DNS resolver if they are missing. Safe to call more than once.
    /// </summary>
    public static IServiceCollection AddOutbound(this IServiceCollection services)
    {
        services.TryAddSingleton(TimeProvider.System);
        services.TryAddSingleton<ResolveHost>(Dns.GetHostAddressesAsync);
        services.AddSettings<OutboundOptions>();
        services.TryAddSingleton<GuardedClient>();
        return services;
    }

    /// <summary>
    /// Registers <see cref="WebhookDestinations"/> without an HTTP client. Options come from the <c>Webhooks</c> and
    /// <c>Outbound</c> sections.
    /// </summary>
    public static IServiceCollection AddWebhookDestinations(this IServiceCollection services)
    {
        // Binding the configuration twice would duplicate every list entry.
        if (services.Any(known => known.ServiceType == typeof(WebhookDestinations))) return services;
        services.AddSettings<OutboundOptions>();
        services.AddSettings<WebhookSettings>();
        services.AddSingleton<IValidateOptions<WebhookSettings>, WebhookSettingsValidator>();
        services.TryAddSingleton<WebhookDestinations>();
        return services;
    }
}
