using System.Text.Json;
using Millrace.Core.Identity;
using Millrace.Imaging.Dialects;
using Millrace.Management.Store;

namespace Millrace.Management.Tenants;

/// <summary>Describes a tenant's settings for the audit log, with names and redacted URLs but no secrets.</summary>
internal static class ExtrasAuditText
{
    public static string Format(TenantExtras extras) => string.Join("; ",
        $"signing pairs {string.Join(' ', extras.SigningPairs)}",
        $"sources {string.Join(' ', extras.Sources.Select(Format))}",
        $"originals {string.Join(' ', extras.Originals ?? [])}",
        $"presets {string.Join(' ', extras.Presets.Select(Format))}",
        $"hosts {string.Join(' ', extras.Hosts)}",
        $"pictures {Format(extras.Pictures)}",
        $"dialects {string.Join(", ", (extras.Dialects ?? []).Select(Format))}",
        $"endpoints {string.Join(' ', extras.Endpoints.Select(Format))}")
        + string.Concat((extras.Budgets ?? []).Select(Format));

    private static string Format(AllowedSource source) =>
        $"{source.Scheme}://{(source.HostSuffix is ['.', ..] ? "*" : "")}{source.HostSuffix}"
        + (source.Port is { } port ? $":{port}" : "");

    private static string Format(KeyValuePair<string, string> preset) =>
        $"{preset.Key}={AuditUrls.RedactPreset(preset.Value)}";

    private static string Format(ImageUrlSettings? pictures) =>
        $"{(pictures?.AllowsUnsigned == true ? "unsigned" : "signed")} {AuditUrls.RedactUrl(pictures?.Fallback)}";

    private static string Format(DialectSettings dialect)
    {
        var redacted = dialect with
        {
            BaseUrl = AuditUrls.RedactUrl(dialect.BaseUrl),
            Sources = [.. dialect.Sources.Select(source => AuditUrls.RedactUrl(source)!)],
        };
        return JsonSerializer.Serialize(DialectForm.From(redacted), TenantJson.Default.DialectForm);
    }

    private static string Format(TenantEndpoint endpoint) => $"{endpoint.Name}={AuditUrls.RedactUrl(endpoint.Url)}";

    private static string Format(TenantBudget budget) =>
        $"; {budget.Owner} budget {budget.Conversions} {(budget.IsHard ? "hard" : "soft")}"
        + string.Concat(budget.Alerts.Select(alert => $", {alert.Percent}% in {alert.At:yyyy-MM}"));
}
