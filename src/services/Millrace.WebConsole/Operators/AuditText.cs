using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Operators;

/// <summary>
/// Describes an audit entry in words. Management stores the complete value before and after a change, in a text that
/// depends on the action, so the difference is found here.
/// </summary>
internal static partial class AuditText
{
    private const string None = "none";

    // The sections of a tenant's settings whose values are lists.
    private static readonly string[] Lists = ["signing pairs", "sources", "originals", "presets", "hosts", "endpoints"];

    /// <summary>Returns a title such as <c>Key created</c>.</summary>
    public static string GetTitle(AuditForm entry) => entry.Action switch
    {
        "tenant.extras" => "Settings changed",
        "session.end" => "Signed out",
        _ when entry.Action.Split('.') is [var noun, var verb] && verb.All(char.IsAsciiLetter) && verb != "forget" =>
            $"{Capitalize(noun)} {verb.TrimEnd('e')}ed",
        _ => entry.Action,
    };

    /// <summary>Returns one sentence for each property that has changed.</summary>
    public static List<string> GetChanges(AuditForm entry)
    {
        var (before, after) = (Parse(entry.Action, entry.Before), Parse(entry.Action, entry.After));
        return
        [
            .. after.Keys.Union(before.Keys).Where(
                name => before.GetValueOrDefault(name) != after.GetValueOrDefault(name))
                .Select(name => Describe(
                    name, entry.Before is null ? null : before.GetValueOrDefault(name, None),
                    entry.After is null ? null : after.GetValueOrDefault(name, None))),
        ];
    }

    private static string Describe(string name, string? before, string? after)
    {
        var isSecret = name.StartsWith("secret of ", StringComparison.Ordinal);
        var change = isSecret ? after
            : before is null || after is null ? before ?? after
            : Lists.Contains(name) ? DescribeList(before.Split(' '), after.Split(' '))
            : $"{before} → {after}";
        return name.Length == 0 ? change! : $"{Capitalize(name)}: {change}";
    }

    private static string DescribeList(string[] before, string[] after) => string.Join(", ", [
        .. after.Except([.. before, ""]).Select(item => "added " + item),
        .. before.Except([.. after, ""]).Select(item => "removed " + item),
    ]) is { Length: > 0 } text ? text : "saved again";

    private static Dictionary<string, string> Parse(string action, string? text)
    {
        var fields = new Dictionary<string, string>();
        foreach (var (name, value) in text is null ? [] : Split(action, text)) fields[name] = value;
        return fields;
    }

    private static IEnumerable<(string Name, string Value)> Split(string action, string text) => action switch
    {
        "tenant.extras" => text.Split("; ").Select(section => Section().Match(section))
            .Select(section => (section.Groups[1].Value, section.Groups[2].Value.Trim())),
        "tenant.create" or "tenant.change" when Tenant().Match(text) is { Success: true } tenant =>
        [
            ("name", tenant.Groups[1].Value), ("plan", tenant.Groups[2].Value),
            .. tenant.Groups[3].Success ? Flatten("override", JsonNode.Parse(tenant.Groups[3].Value)) : [],
            .. tenant.Groups[4].Success ? [("regions", tenant.Groups[4].Value)] : Array.Empty<(string, string)>(),
        ],
        "plan.create" or "plan.change" => SplitPlan(JsonNode.Parse(text)!),
        "key.create" or "key.revoke" => [("scopes", text.Split(": ")[^1].ToLowerInvariant())],
        "key.rotate" when DateTimeOffset.TryParse(text.Split(' ')[^1], CultureInfo.InvariantCulture, out var end) =>
            [("valid until", Format.Time(end))],
        _ => [("", text)],
    };

    // The log has the database's names of the units, such as StandardResults.
    private static IEnumerable<(string, string)> SplitPlan(JsonNode plan)
    {
        foreach (var charge in plan["charges"]?.AsArray() ?? [])
            charge!["unit"] = WordStart().Replace($"{charge["unit"]}", "-").ToLowerInvariant();
        var prices = plan.Deserialize<PlanTerms>(JsonSerializerOptions.Web)!.DescribePrices();
        return prices.Concat(Flatten("", plan["limits"]));
    }

    private static IEnumerable<(string, string)> Flatten(string name, JsonNode? value) => value switch
    {
        null => [],
        JsonObject fields => fields.SelectMany(
            field => Flatten($"{name} {WordStart().Replace(field.Key, " ").ToLowerInvariant()}".Trim(), field.Value)),
        JsonArray items when items.All(item => item is JsonValue) => [(name, string.Join(", ", items))],
        JsonArray items => items.SelectMany((item, index) => Flatten($"{name} {index + 1}", item)),
        _ => [(name, value.ToString())],
    };

    private static string Capitalize(string text) => char.ToUpperInvariant(text[0]) + text[1..];

    [GeneratedRegex(
        @"^(signing pairs|\w+ budget|events of \S+|secret of .+(?= \w+$)|\w*)(.*)$", RegexOptions.Singleline)]
    private static partial Regex Section();

    [GeneratedRegex(@"^(.*), plan ([a-z0-9-]+)(?:, no exceptions|, (\{[^ ]*\}))?(?:, regions (\S+))?$")]
    private static partial Regex Tenant();

    [GeneratedRegex("(?<=[a-z])(?=[A-Z])")]
    private static partial Regex WordStart();
}
