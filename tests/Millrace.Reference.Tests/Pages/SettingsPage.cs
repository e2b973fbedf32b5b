using System.Reflection;
using Millrace.Hosting.Configuration;
using static Millrace.Reference.Tests.Pages.Markdown;

namespace Millrace.Reference.Tests.Pages;

/// <summary>Generates the pages of the <see cref="CommonSettings">common</see> and the advanced settings.</summary>
internal static class SettingsPage
{
    private const string Introduction = """
        # Settings

        This page lists the settings that operators commonly change. [Advanced settings](advanced-settings.md) lists
        all others.

        The setting `Worker:Pool:Kernels` is `Worker__Pool__Kernels` in the environment, and
        `{"Worker": {"Pool": {"Kernels": 4}}}` in `millrace.json` or the file given with `--settings`. Write sizes in
        bytes and durations as `250ms`, `30s`, `90m`, `24h`, `7d`, `hh:mm:ss` or `d.hh:mm:ss`.
        In the tables, `:0` stands for the index of a list item.

        An unknown setting or an invalid value prevents startup. `millrace config check` validates the settings, and
        `millrace config show` prints each value and its origin. See
        [Running a single server](../operate/single-server.md#settings) for the order of precedence.
        """;

    private const string AdvancedIntroduction = """
        # Advanced settings

        Most installations keep the defaults of these settings. [Settings](settings.md) lists the common ones, and
        explains how to write a setting. The [glossary](../glossary.md) defines terms such as
        edge, kernel and ticket.
        """;

    // These settings belong to no options record, because they determine which records are registered.
    private static readonly Section Standalone = new("Component selection",
    [
        new("Storage:Kind", "Object store: `s3` or `files`. Default: the store whose bucket or directory is set."),
        new("Archive:Store:Kind", "Object store of the archive, with the same values as `Storage:Kind`."),
        new("Ledger:Kind", "Usage ledger: `dynamo` or `sqlite`. Default: the ledger whose table or directory is set."),
        new("Metering:Enabled", "Whether usage is recorded. Default: true."),
        new("Billing:PlanFile", "File with plans and their tenants, for billing without the management service."),
    ]);

    private static readonly Dictionary<string, string> Notes = new()
    {
        ["Archive"] = """
            `Archive:Store:Files` and `Archive:Store:S3` configure the store for
            [archived usage](../operate/billing.md#archive-old-usage). They have the same settings as
            [`Storage:Files`](#storagefiles) and [`Storage:S3`](#storages3).
            """,
        ["Storage:Originals"] = """
            `Storage:Originals:S3` configures a bucket of [originals](../operate/originals-bucket.md) that regions
            share. It has the same settings as [`Storage:S3`](#storages3).
            """,
        ["Webhooks"] = """
            These settings define the endpoints of a server that runs without the management service. See
            [Tenants and keys](../operate/tenants-and-keys.md) for an example.
            """,
    };

    /// <summary>The keys of both pages.</summary>
    public static IEnumerable<string> Keys => FindSections().SelectMany(each => each.Settings, (_, row) => row.Key);

    public static string GenerateCommon()
    {
        var sections = FindSections();
        var settings = sections.SelectMany(section => section.Settings).ToLookup(setting => setting.Key);
        return Blocks(
        [
            Introduction,
            .. CommonSettings.Groups.Select(group =>
                Blocks($"## {group.Title}", ToTable(group.Keys.SelectMany(key => settings[key])))),
            "## Advanced settings by section",

            // The anchors keep links such as settings.md#workerpool working.
            string.Join(" ·\n", sections.Select(each =>
                $"<a id=\"{GetAnchor(each.Title)}\"></a>{Link(each.Title, "advanced-settings.md")}")),
        ]);
    }

    public static string GenerateAdvanced()
    {
        var sections = FindSections();
        return Blocks(
        [
            AdvancedIntroduction,
            string.Join(" ·\n", sections.Select(each => Link(each.Title, ""))),
            .. sections.Select(each => Blocks(
                $"## {each.Title}",
                Notes.GetValueOrDefault(each.Title.Trim('`'), ""),
                LinkToCommonSettings(each),
                ToTable(each.Settings.ExceptBy(CommonSettings.Keys, setting => setting.Key)))),
        ]);
    }

    private static List<Section> FindSections() =>
    [
        Standalone,
        .. OptionsDiscovery.FindAll().OrderBy(each => each.Section, StringComparer.Ordinal)
            .Select(each => new Section($"`{each.Section}`", [.. Describe(each.Section, each.Options)])),
    ];

    private static string LinkToCommonSettings(Section section)
    {
        var links = string.Join(", ",
            from setting in section.Settings
            from task in CommonSettings.Groups
            where task.Keys.Contains(setting.Key)
            select $"[`{setting.Key}`](settings.md#{GetAnchor(task.Title)})");
        return links.Length == 0 ? "" : $"Common settings: {links}.";
    }

    private static string ToTable(IEnumerable<Setting> settings) =>
        Table(["Setting", "Description"], settings.Select(each => new[] { $"`{each.Key}`", each.Description }));

    private static string Link(string title, string page) => $"[{title}]({page}#{GetAnchor(title)})";

    private static string GetAnchor(string title) =>
        title.Trim('`').Replace(":", "", StringComparison.Ordinal).Replace(' ', '-').ToLowerInvariant();

    private static IEnumerable<Setting> Describe(string section, Type options)
    {
        foreach (var property in GetSettings(options))
        {
            var key = $"{section}:{property.Name}";
            var item = GetItemType(property.PropertyType);
            (key, var type) = item is null ? (key, property.PropertyType) : ($"{key}:0", item);
            var hasParts = type.IsClass && type.Namespace!.StartsWith(nameof(Millrace), StringComparison.Ordinal);
            if (item is not null || !hasParts) yield return new(key, DocComments.GetSummary(property));
            foreach (var setting in hasParts ? Describe(key, type) : []) yield return setting;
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

    private sealed record Section(string Title, IReadOnlyList<Setting> Settings);

    private sealed record Setting(string Key, string Description);
}
