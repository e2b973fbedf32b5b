using System.CommandLine;
using Millrace.Admin;
using static Millrace.Admin.AdminCommand;

namespace Millrace.TenantSettings;

/// <summary>The <c>millrace endpoints</c> command.</summary>
internal static class EndpointsCommand
{
    private static readonly Argument<string> Name = new("name") { Description = "Name of the webhook endpoint." };
    private static readonly Argument<string> Url = new("url") { Description = "URL that receives the webhooks." };

    private static readonly Option<string[]> Types =
        ListOption("--types", "Comma-separated event types to deliver, such as job.failed. Default: all job events.");

    public static Command Create() => Group(
        "endpoints", "Manages tenants' webhook endpoints.",
        new AdminCommand("list", "Lists a tenant's webhook endpoints.", $"tenants/{Tenant}/endpoints")
            .List("name", "url", "types", "secrets"),
        new AdminCommand(
            "put", "Creates or replaces a webhook endpoint. For a new endpoint, prints the signing secret, only once.",
            $"tenants/{Tenant}/endpoints/{Name}")
        {
            Body = [("url", Url), ("types", Types)],
        }.Send(HttpMethod.Put),
        new AdminCommand(
            "rotate", "Prints a new signing secret. Webhooks are then signed with the new and the previous secret.",
            $"tenants/{Tenant}/endpoints/{Name}:rotate").Send(HttpMethod.Post),
        new AdminCommand("delete", "Deletes a webhook endpoint.", $"tenants/{Tenant}/endpoints/{Name}")
            .Delete($"Deleted {Name}.", idField: "name"));
}
