using Millrace.Hosting.Imgproxy;
using static Millrace.Reference.Tests.Pages.Markdown;

namespace Millrace.Reference.Tests.Pages;

internal static class ImgproxyVariablesPage
{
    private const string Introduction = """
        # imgproxy variables

        Millrace translates these imgproxy environment variables into its own [settings](settings.md). A Millrace
        setting takes precedence over the corresponding variable, and an empty variable counts as unset.
        [Migrating from imgproxy](../guides/migrating.md) describes the differences in behavior.

        ## Supported variables
        """;

    private const string UnsupportedIntroduction = """
        ## Unsupported variables

        Every other `IMGPROXY_*` variable is ignored with a warning at startup. The following variables affect access
        or have a replacement:
        """;

    // Variables that the migration guide discusses, but for which the startup warning has no advice.
    private static readonly Dictionary<string, string> OtherAdvice = new()
    {
        ["S3_DENIED_BUCKETS"] = "List the permitted buckets in IMGPROXY_S3_ALLOWED_BUCKETS.",
        ["PREFERRED_FORMATS"] = "Specify the format in the URL or in a preset.",
        ["HEALTH_CHECK_PATH"] = "Use /health.",
        ["ARGUMENTS_SEPARATOR"] = "Separate arguments with colons.",
        ["USE_GCS"] = "List the buckets in Pictures:Sources:Google:Buckets.",
        ["USE_ABS"] = "Configure the storage account and its containers in Pictures:Sources:Azure.",
    };

    public static string Generate() => Blocks(
        Introduction,
        Table(
            ["Variable", "Description"],
            ImgproxyVariable.All.Select(variable => CreateRow(variable.Name, variable.Description))),
        UnsupportedIntroduction,
        Table(
            ["Variable", "What to do"],
            ImgproxyVariable.NamesWithHint.Select(name => CreateRow(name, ImgproxyVariable.GetHint(name).Trim()))
                .Concat(OtherAdvice.Where(advice => !ImgproxyVariable.IsKnown(advice.Key))
                    .Select(advice => CreateRow(advice.Key, advice.Value)))));

    private static string[] CreateRow(string name, string text) => [$"`IMGPROXY_{name}`", Escape(text)];
}
