using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.Json.Nodes;
using Millrace.Admin;
using Millrace.Core.Identity;
using Millrace.Core.Numbers;
using Millrace.Hosting;
using static Millrace.Admin.AdminCommand;

namespace Millrace.TenantSettings;

/// <summary>The <c>millrace budget</c> command.</summary>
internal static class BudgetCommand
{
    private static readonly Argument<decimal?> Conversions = new("conversions")
    {
        Description = "Number of conversions per calendar month. Required for a new budget.",
        Arity = ArgumentArity.ZeroOrOne,
        CustomParser = ParseNumber,
    };

    private static readonly Option<bool?> Soft = new("--soft")
    {
        Description = "Only send alerts, and keep converting when the budget is used up. '--soft false' undoes this.",
    };

    public static Command Create() => Group(
        "budget", "Manages tenants' monthly budgets.",
        Declare("show", "Shows the operator's budget for a tenant, and the tenant's own.").Show(),
        Declare(
            "put", "Sets the given fields of the operator's budget, which the tenant cannot change.",
            Conversions, Soft, Replace).Run(PutAsync),
        Declare("remove", "Removes the operator's budget.").Send(HttpMethod.Delete));

    private static AdminCommand Declare(string name, string description, params Symbol[] inputs) =>
        new(name, description, $"tenants/{Tenant}/budget") { Inputs = inputs, Print = Write };

    private static decimal? ParseNumber(ArgumentResult result)
    {
        var number = TypedNumber.Parse(result.Tokens[0].Value);
        if (number.IsSuccess) return number.Value;
        result.AddError(number.Error);
        return null;
    }

    private static async Task<int> PutAsync(AdminCall call)
    {
        var (setting, _) = await call.Client.GetVersionAsync(call.Path, call.Cancel);
        var own = setting["budgets"]!.AsArray().FirstOrDefault(each => $"{each!["owner"]}" == TenantBudget.Operator);
        var current = call.KeepFields(own, "conversions", "hard");
        var conversions = call.Parsed.GetValue(Conversions) ?? (decimal?)current["conversions"]
            ?? throw new UsageException("A new or replaced budget needs a number of conversions.");
        var isHard = !call.Parsed.GetValue(Soft) ?? (bool?)current["hard"] ?? true;
        var body = new JsonObject { ["conversions"] = conversions, ["hard"] = isHard };
        return call.Client.Print(await call.Client.SendAsync(HttpMethod.Put, call.Path, body, call.Cancel), Write);
    }

    private static void Write(JsonNode setting) => JsonOutput.WriteTable(
        setting["budgets"]!.AsArray().OfType<JsonObject>(), "owner", "conversions", "hard", "state");
}
