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

    private const string DefaultsIntroduction = """
        ## Defaults of the imgproxy command

        The defaults above are those of `millrace serve` and `millrace edge`. The `imgproxy` command uses these values
        for variables that are not set. If `PORT` is set, it replaces 8080.
        """;

    private const string UnsupportedIntroduction = """
        ## Unsupported variables

        Every other `IMGPROXY_*` variable is ignored with a warning at startup, unless its value is `false` or `0`. The
        server does not start if such a variable could restrict access: its name contains `ALLOWED`, `DENIED`, `SECRET`
        or `ONLY_`, or starts with `IMGPROXY_ENV_`, `IMGPROXY_KEY` or `IMGPROXY_SALT`. These variables have a
        replacement:
        """;

    public static string Generate() => Blocks(
        Introduction,
        Table(
            ["Variable", "Description"],
            ImgproxyVariable.All.Select(variable => CreateRow(variable.Name, variable.Description))),
        DefaultsIntroduction,
        Table(["Variable", "Value"], ImgproxyDefaults.ForVariables.Select(each => CreateRow(each.Name, each.Value))),
        UnsupportedIntroduction,
        Table(["Variable", "What to do"], UnsupportedVariables.Hints.Select(hint => CreateRow(hint.Key, hint.Value))));

    private static string[] CreateRow(string name, string text) => [$"`IMGPROXY_{name}`", Escape(text)];
}
