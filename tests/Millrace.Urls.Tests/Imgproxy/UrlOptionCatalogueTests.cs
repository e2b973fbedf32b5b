using System.Text;
using Millrace.Urls.Imgproxy;

namespace Millrace.Urls.Tests.Imgproxy;

public sealed class UrlOptionCatalogueTests
{
    private const string Page = "docs/imgproxy.md";

    [Fact]
    public void All_MatchTableInDocumentation() =>
        Golden.Check(Page, Table(UrlOptionCatalogue.All), "<!-- options -->", "<!-- end of options -->");

    [Fact]
    public void SupportedOptions_HaveArgumentsAndDescription() => Assert.All(
        UrlOptionCatalogue.All.Concat(InfoOptions.All).Where(option => option.IsSupported),
        option => Assert.True(option.Arguments.Length > 0 && option.Description.EndsWith('.'), option.Name));

    private static string Table(IReadOnlyList<UrlOption> options)
    {
        var text = new StringBuilder("| option | takes | does | otherwise than in imgproxy |\n|---|---|---|---|\n");
        foreach (var option in options.Where(option => option.IsSupported))
            text.Append($"| {Names(option)} | {option.Arguments} | {option.Description} | {option.Difference} |\n");
        text.Append("\nNot served, and answered 404 by name:\n\n");
        foreach (var reason in options.Where(option => !option.IsSupported).GroupBy(option => option.Difference))
        {
            var names = string.Join(", ", reason.Select(Names));
            text.Append(reason.Key.Length == 0 ? $"- {names}.\n" : $"- {names}. {reason.Key}\n");
        }
        return text.ToString();
    }

    private static string Names(UrlOption option) =>
        string.Join(' ', option.ShortNames.Prepend(option.Name).Select(name => $"`{name}`"));
}
