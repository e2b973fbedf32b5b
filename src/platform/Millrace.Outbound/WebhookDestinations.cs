using System.Runtime.CompilerServices;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Core.Outbound;
using Millrace.Core.Webhooks;

namespace Millrace.Outbound;

/// <summary>
/// Resolves the allowed webhook destinations of tenants, for both the edge and the webhook sender. The destinations
/// come from the management service, or from the settings in open mode (without API keys). Thread-safe.
/// </summary>
/// <param name="tenants">The tenant data from the management service, or null in open mode.</param>
public sealed class WebhookDestinations(
    IOptions<WebhookSettings> settings, IOptions<OutboundOptions> outbound, ITenantDirectory? tenants = null)
{
    private readonly OutboundRules _rules = outbound.Value.ToRules();
    private readonly WebhookDirectory _configured = WebhookDirectory.Create(settings.Value, outbound.Value.ToRules());

    // Caches each tenant's parsed endpoints until the management service replaces the tenant's data.
    private readonly ConditionalWeakTable<TenantExtras, WebhookDirectory> _byTenant = [];

    /// <summary>Resolves a job's webhook to a destination. See <see cref="WebhookDirectory.Find"/>.</summary>
    public WebhookResolution Find(string tenant, string webhook) =>
        GetDirectory(tenant).Find(tenant, webhook, _rules);

    private WebhookDirectory GetDirectory(string tenant)
    {
        if (tenants is null) return _configured;
        return tenants.GetExtras(tenant) is { } extras
            ? _byTenant.GetValue(extras, each => WebhookDirectory.Create(tenant, each.Endpoints, _rules))
            : WebhookDirectory.Empty;
    }
}

/// <summary>Validates <see cref="WebhookSettings"/> at startup.</summary>
/// <param name="tenants">The tenant data from the management service, or null in open mode.</param>
internal sealed class WebhookSettingsValidator(IOptions<OutboundOptions> outbound, ITenantDirectory? tenants = null)
    : IValidateOptions<WebhookSettings>
{
    private const string OpenModeOnlyMessage =
        "Webhooks:Endpoints can be used only with --open. When API keys are required, "
        + "configure endpoints with PUT /v1/account/endpoints/NAME or PUT /admin/v1/tenants/TENANT/endpoints/NAME.";

    public ValidateOptionsResult Validate(string? name, WebhookSettings options)
    {
        if (tenants is not null && options.Endpoints.Count > 0) return ValidateOptionsResult.Fail(OpenModeOnlyMessage);
        var failures = WebhookDirectory.Validate(options, outbound.Value.ToRules());
        return failures.Count == 0 ? ValidateOptionsResult.Success : ValidateOptionsResult.Fail(failures);
    }
}
