using System.CommandLine;
using System.Text.Json.Nodes;
using Millrace.Admin;
using Millrace.Connections;
using static Millrace.Admin.AdminCommand;

namespace Millrace.TenantSettings;

/// <summary>The <c>millrace presets</c> command.</summary>
internal static class PresetsCommand
{
    private const string Field = "presets";

    private static readonly Argument<string> Name = new("name") { Description = "Preset name." };

    private static readonly Argument<string> Transform = new("transform")
    {
        Description = "URL options, such as rs:fill:300:200/q:70, or a query string, such as width=300&format=webp.",
    };

    public static Command Create() => Group(
        "presets", "Manages tenants' named transforms.",
        Declare("list", "Lists a tenant's presets, and those in the settings that apply to it.").Show(),
        Declare("put", "Creates or replaces a preset.", Name, Transform).Update(Put),
        Declare("remove", "Removes a preset. URLs that use it are then rejected.", Name).Update(Remove));

    private static AdminCommand Declare(string name, string description, params Symbol[] inputs) =>
        new(name, description, $"tenants/{Tenant}/presets") { Inputs = inputs, Print = Write };

    private static void Put(JsonObject setting, ParseResult parsed) =>
        setting[Field]![parsed.GetRequiredValue(Name)] = parsed.GetRequiredValue(Transform);

    private static void Remove(JsonObject setting, ParseResult parsed)
    {
        var (presets, name) = (setting[Field]!.AsObject(), parsed.GetRequiredValue(Name));
        if (!presets.Remove(name)) throw RequestRejectedException.NotListed(name, presets.Select(each => each.Key));
    }

    private static void Write(JsonNode setting) => JsonOutput.WriteTable(
        ToRows(setting[Field], "saved").Concat(ToRows(setting["fromSettings"], "settings")),
        "name", "transform", "origin");

    private static IEnumerable<JsonObject> ToRows(JsonNode? presets, string origin) => (presets?.AsObject() ?? [])
        .Select(each => new JsonObject { ["name"] = each.Key, ["transform"] = $"{each.Value}", ["origin"] = origin });
}
