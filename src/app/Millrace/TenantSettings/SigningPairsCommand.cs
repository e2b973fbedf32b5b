using System.CommandLine;
using System.Text.Json.Nodes;
using Millrace.Admin;
using Millrace.Connections;
using static Millrace.Admin.AdminCommand;

namespace Millrace.TenantSettings;

/// <summary>The <c>millrace signing-pairs</c> command.</summary>
internal static class SigningPairsCommand
{
    private static readonly Argument<string> Pair = new("pair") { Description = "ID of the signing pair." };

    private static readonly Option<FileInfo> KeyFile = new("--key-file")
    {
        Description = "File that contains the signing key in hexadecimal.",
        Required = true,
    };

    private static readonly Option<FileInfo> SaltFile = new("--salt-file")
    {
        Description = "File that contains the salt in hexadecimal.",
        Required = true,
    };

    public static Command Create() => Group(
        "signing-pairs", "Manages the keys and salts with which tenants sign image URLs.",
        new AdminCommand("list", "Lists a tenant's signing pairs, oldest first.", $"tenants/{Tenant}/signing-pairs")
            .List("id", "createdAt"),
        new AdminCommand(
            "create", "Generates a signing pair and prints its key and salt, only once.",
            $"tenants/{Tenant}/signing-pairs").Send(HttpMethod.Post),
        new AdminCommand(
            "import", "Stores an existing key and salt under an ID of your choice.",
            $"tenants/{Tenant}/signing-pairs/{Pair}")
        {
            Inputs = [KeyFile, SaltFile],
        }.Send(HttpMethod.Put, ReadPair),
        new AdminCommand(
            "delete", "Deletes a signing pair. URLs that were signed with it are then rejected.",
            $"tenants/{Tenant}/signing-pairs/{Pair}").Delete($"Deleted {Pair}.", idField: "id"));

    private static JsonObject ReadPair(ParseResult parsed) => new()
    {
        ["key"] = SecretFile.Read(parsed.GetRequiredValue(KeyFile).FullName, "a signing key"),
        ["salt"] = SecretFile.Read(parsed.GetRequiredValue(SaltFile).FullName, "a salt"),
    };
}
