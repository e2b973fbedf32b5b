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
        + string.Concat(extras.Endpoints.Select(FormatEvents))
        + string.Concat((extras.Budgets ?? []).Select(Format));

    /// <summary>Describes the new settings, and names the secrets that have changed.</summary>
    public static string FormatChange(TenantExtras before, TenantExtras after)
    {
        var rotated =
            from old in before.Endpoints
            join endpoint in after.Endpoints on old.Name equals endpoint.Name
            where !old.Secrets.SequenceEqual(endpoint.Secrets)
            select $"; secret of endpoint {endpoint.Name} rotated";
        var replaced =
            from old in before.SigningPairs
            join pair in after.SigningPairs on old.Id equals pair.Id
            where old != pair
            select $"; secret of signing pair {pair.Id} replaced";
        var text = Format(after) + string.Concat(rotated.Concat(replaced));
        var isHidden = before != after && text == Format(before);
        return isHidden ? text + "; secret of a setting or URL changed" : text;
    }

    private static string FormatEvents(TenantEndpoint endpoint) =>
        $"; events of {endpoint.Name} {string.Join(", ", endpoint.Types.DefaultIfEmpty("all jobs"))}";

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
