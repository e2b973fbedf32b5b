using System.Reflection;
using Millrace.Hosting.Configuration;
using static Millrace.Reference.Tests.Pages.Markdown;

namespace Millrace.Reference.Tests.Pages;

internal static class SettingsPage
{
    private const string Introduction = """
        # Settings

        The setting `Worker:Pool:QueueMax` is `Worker__Pool__QueueMax` in the environment, and
        `{"Worker": {"Pool": {"QueueMax": 64}}}` in `millrace.json` or the file given with `--settings`. Write sizes in
        bytes and durations as `hh:mm:ss` or `d.hh:mm:ss`. In the tables, `:0` stands for the index of a list item.

        An unknown setting or an invalid value prevents startup. `millrace config check` validates the settings, and
        `millrace config show` prints each value and its origin. See
        [Running a single server](../operate/single-server.md#settings) for the order of precedence.
        """;

    // These settings belong to no options record, because they determine which records are registered.
    private const string Standalone = """
        ## Component selection

        | Setting | Description |
        |---|---|
        | `Storage:Kind` | Object store: `s3` or `files`. Default: the store whose bucket or directory is set. |
        | `Archive:Store:Kind` | Object store of the archive, with the same values as `Storage:Kind`. |
        | `Ledger:Kind` | Usage ledger: `dynamo` or `sqlite`. Default: the ledger whose table or directory is set. |
        | `Metering:Enabled` | Whether usage is recorded. Default: true. |
        | `Billing:PlanFile` | File with plans and their tenants, for billing without the management service. |
        """;

    private static readonly Dictionary<string, string> Notes = new()
    {
        ["Archive"] = """
            `Archive:Store:Files` and `Archive:Store:S3` configure the store for
            [archived usage](../operate/billing.md#archive-old-usage). They have the same settings as
            [`Storage:Files`](#storagefiles) and [`Storage:S3`](#storages3).
            """,
        ["Storage:Originals"] = """
            `Storage:Originals:S3` configures a bucket of [originals](../guides/originals.md) that regions share. It has
            the same settings as [`Storage:S3`](#storages3).
            """,
        ["Webhooks"] = """
            These settings define the endpoints of a server that runs without the management service. See
            [Tenants and keys](../operate/tenants-and-keys.md) for an example.
            """,
    };

    public static string Generate()
    {
        var sections = OptionsDiscovery.FindAll().OrderBy(each => each.Section, StringComparer.Ordinal).ToList();
        return Blocks(
        [
            Introduction,
            string.Join(" ·\n", sections.Select(each => $"[`{each.Section}`](#{GetAnchor(each.Section)})")),
            Standalone,
            .. sections.Select(each => Blocks(
                $"## `{each.Section}`",
                Notes.GetValueOrDefault(each.Section, ""),
                Table(["Setting", "Description"], CreateRows(each.Section, each.Options)))),
        ]);
    }

    private static string GetAnchor(string section) =>
        section.Replace(":", "", StringComparison.Ordinal).ToLowerInvariant();

    private static IEnumerable<string[]> CreateRows(string section, Type options)
    {
        foreach (var property in GetSettings(options))
        {
            var key = $"{section}:{property.Name}";
            var item = GetItemType(property.PropertyType);
            yield return [item is null ? $"`{key}`" : $"`{key}:0`", DocComments.GetSummary(property)];
            if (item?.Namespace?.StartsWith(nameof(Millrace), StringComparison.Ordinal) != true) continue;
            foreach (var row in CreateRows($"{key}:0", item)) yield return row;
        }
    }

    // Includes inherited properties. Reflection guarantees no order, so sort by declaring type and declaration order.
    private static IEnumerable<PropertyInfo> GetSettings(Type options) => options
        .GetProperties(BindingFlags.Public | BindingFlags.Instance)
        .Where(property => property.SetMethod is { IsPublic: true })
        .OrderBy(property => property.DeclaringType!.FullName, StringComparer.Ordinal)
        .ThenBy(property => property.MetadataToken);

    private static Type? GetItemType(Type type) =>
        type.IsGenericType && Nullable.GetUnderlyingType(type) is null ? type.GetGenericArguments()[0] : null;
}
