using System.CommandLine;
using static Millrace.Admin.AdminCommand;

namespace Millrace.Admin;

/// <summary>The <c>operators</c> and <c>audit</c> commands.</summary>
internal static class OperatorCommands
{
    private static readonly Argument<string> Name = new("name")
    {
        Description = "Operator name: 1 to 64 characters from a-z, 0-9 and '-'.",
    };

    private static readonly Option<string> Role =
        new Option<string>("--role") { Description = "Role of the operator.", Required = true }
            .AcceptOnlyFromAmong("viewer", "operator", "owner");

    private static readonly Option<string?> AuditTenant = new("--tenant")
    {
        Description = "List only the changes that concern this tenant, given by name or ID.",
    };

    private static readonly Option<string?> Subject = new("--subject")
    {
        Description = "List only the changes of this resource, for example key/ID or plan/NAME.",
    };

    public static Command CreateOperators() => Group(
        "operators", "Manages the access tokens of operators.",
        new AdminCommand("list", "Lists operators and their roles.", $"operators").List("name", "role", "createdAt"),
        new AdminCommand("create", "Creates an operator and prints the access token, only once.", $"operators")
        {
            Body = [("name", Name), ("role", Role)],
        }.Send(HttpMethod.Post),
        new AdminCommand("delete", "Deletes an operator. The token stops working immediately.", $"operators/{Name}")
            .Delete($"Deleted {Name}.", idField: "name"),
        new AdminCommand("whoami", "Shows the name and role of the token in use.", $"whoami").Show());

    public static Command CreateAudit() => Group(
        "audit", "Shows who changed tenants, keys, plans and operators.",
        new AdminCommand(
            "list", "Lists changes, newest first. With --json, includes the values before and after each change.",
            $"audit?tenant={AuditTenant}&subject={Subject}").List("at", "actor", "action", "subject"));
}
