using System.CommandLine;
using System.Text.Json.Nodes;
using Millrace.Admin;
using Millrace.Connections;
using static Millrace.Admin.AdminCommand;

namespace Millrace.TenantSettings;

/// <summary>
/// A tenant setting that is a list of short values, with its <c>list</c>, <c>add</c> and <c>remove</c> commands. Each
/// command prints the resulting list, one value per line.
/// </summary>
/// <param name="Field">The last segment of the setting's path, which is also the field that contains the list.</param>
/// <param name="Noun">The plural name of the values in help texts.</param>
/// <param name="Values">The argument that accepts one or more values.</param>
internal sealed record ListSetting(string Field, string Noun, Argument<string[]> Values)
{
    public static ListSetting Sources { get; } = new("sources", "allowed sources", CreateArgument(
        "origin", "Scheme, host and optional port. https://*.example.com matches all subdomains."))
    {
        Parse = SourceOrigin.Parse,
        Format = SourceOrigin.Format,
    };

    public static ListSetting Hosts { get; } =
        new("hosts", "host names", CreateArgument("host", "Domain name, for example img.example.com."))
        {
            Parse = text => text.ToLowerInvariant(),
        };

    public static ListSetting Directories { get; } = new("originals", "allowed directories", CreateArgument(
        "directory", "Directory in the operator's storage, for example local:///acme/ or s3://bucket/acme/."));

    /// <summary>Converts a command-line value to a list item.</summary>
    private Func<string, JsonNode> Parse { get; init; } = text => text;

    /// <summary>Converts a list item to text, which is equal for equivalent items.</summary>
    private Func<JsonNode?, string> Format { get; init; } = item => $"{item}";

    public Command CreateCommand(string name, string description) => Group(
        name, description,
        Declare("list", $"Lists a tenant's {Noun}.").Show(),
        Declare("add", $"Adds to a tenant's {Noun}.", Values).Update(Add),
        Declare("remove", $"Removes from a tenant's {Noun}.", Values).Update(Remove));

    private static Argument<string[]> CreateArgument(string name, string description) =>
        new(name) { Description = description, Arity = ArgumentArity.OneOrMore };

    private AdminCommand Declare(string name, string description, params Symbol[] inputs) =>
        new(name, description, $"tenants/{Tenant}/{Field}") { Inputs = inputs, Print = Write };

    private void Add(JsonObject setting, ParseResult parsed)
    {
        var list = setting[Field]!.AsArray();
        foreach (var item in parsed.GetRequiredValue(Values).Select(Parse))
        {
            if (!list.Select(Format).Contains(Format(item))) list.Add(item);
        }
    }

    private void Remove(JsonObject setting, ParseResult parsed)
    {
        var list = setting[Field]!.AsArray();
        foreach (var text in parsed.GetRequiredValue(Values).Select(Parse).Select(Format).Distinct())
        {
            if (list.RemoveAll(item => Format(item) == text) == 0)
                throw RequestRejectedException.NotListed(text, list.Select(Format));
        }
    }

    private void Write(JsonNode setting)
    {
        var list = setting[Field]!.AsArray();
        foreach (var item in list) Console.Out.WriteLine(Format(item));
        if (list.Count == 0) Console.Error.WriteLine($"The tenant has no {Noun}.");
    }
}
