using System.Text.Json.Nodes;

namespace Millrace.WebConsole.Operators;

/// <summary>A tenant in the admin API.</summary>
/// <param name="Overrides">
/// The overrides of the plan's limits. An update must send them back unchanged, including those that only a newer
/// management service knows, so the console does not use management's record.
/// </param>
/// <param name="Limits">The effective limits. Null in a list.</param>
/// <param name="Regions">The allowed regions, or null for all.</param>
public sealed record TenantRecord(
    string Id, string Name, string State, string Plan, DateTimeOffset CreatedAt, JsonObject? Overrides = null,
    PlanLimits? Limits = null, IReadOnlyList<string>? Regions = null)
{
    /// <summary>The prices of the plan. Null in a list.</summary>
    public PlanTerms? Prices { get; init; }

    /// <summary>The usage and cost of the current month. Null except in a list that is sorted by them.</summary>
    public TenantMonth? Month { get; init; }

    public string ApiPath => "admin/v1/tenants/" + Id;

    public string PagePath => "operator/tenants/" + Id;

    public bool IsDeleted => State == "deleted";
}
