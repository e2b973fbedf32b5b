using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.Json.Nodes;
using Millrace.Admin;
using Millrace.Core.Numbers;
using static Millrace.Admin.AdminCommand;

namespace Millrace.TenantSettings;

/// <summary>The <c>millrace budget</c> command.</summary>
internal static class BudgetCommand
{
    private static readonly Argument<decimal> Conversions =
        new("conversions") { Description = "Number of conversions per calendar month.", CustomParser = ParseNumber };

    private static readonly Option<bool> Soft =
        new("--soft") { Description = "Only send alerts, and keep converting when the budget is used up." };

    public static Command Create() => Group(
        "budget", "Manages tenants' monthly budgets.",
        Declare("show", "Shows the operator's budget for a tenant, and the tenant's own.").Show(),
        Declare("put", "Sets the operator's budget, which the tenant cannot change.", Conversions, Soft)
            .Send(HttpMethod.Put, CreateBody),
        Declare("remove", "Removes the operator's budget.").Send(HttpMethod.Delete));

    private static AdminCommand Declare(string name, string description, params Symbol[] inputs) =>
        new(name, description, $"tenants/{Tenant}/budget") { Inputs = inputs, Print = Write };

    private static decimal ParseNumber(ArgumentResult result)
    {
        var number = TypedNumber.Parse(result.Tokens[0].Value);
        if (number.IsSuccess) return number.Value;
        result.AddError(number.Error);
        return 0;
    }

    private static JsonObject CreateBody(ParseResult parsed) =>
        new() { ["conversions"] = parsed.GetValue(Conversions), ["hard"] = !parsed.GetValue(Soft) };

    private static void Write(JsonNode setting) => JsonOutput.WriteTable(
        setting["budgets"]!.AsArray().OfType<JsonObject>(), "owner", "conversions", "hard", "state");
}
