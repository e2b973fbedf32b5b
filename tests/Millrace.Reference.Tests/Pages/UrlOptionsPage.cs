using Millrace.Reference.Tests.Examples;
using Millrace.Urls.Imgproxy;
using static Millrace.Reference.Tests.Pages.Markdown;

namespace Millrace.Reference.Tests.Pages;

internal static class UrlOptionsPage
{
    private const string Introduction = """
        # URL options

        ```text
        /SIGNATURE/rs:fill:300:200/q:70/plain/local:///photo.jpg
        ```

        Options appear between the signature and the source, separated by slashes. Each option is a name or an alias
        followed by its arguments, separated by colons. Trailing arguments can be omitted. An unknown option or an
        invalid argument returns 404 with an error that names the option.

        [Image URLs](../guides/image-urls.md) is an introduction. Uploads and jobs use
        [transform parameters](transform-parameters.md) instead. This page also lists the
        [options of info URLs](#info-options) and the [unsupported imgproxy options](#unsupported-options).
        """;

    private const string InfoIntroduction = """
        ## Info options

        These options apply to `/info/SIGNATURE/OPTIONS/SOURCE`, which returns
        [image metadata](../guides/image-urls.md#image-metadata) as JSON. `POST /v1/images:info` takes them as query
        parameters, for example `?palette=5&blurhash=4:3`.
        """;

    public static string Generate()
    {
        var options = UrlOptionCatalogue.All.Where(option => option.IsSupported).ToList();
        return Blocks(
        [
            Introduction,
            Index(options.Select(option => option.Name)),
            ExampleSources.Description,
            "## Processing options",
            .. options.Select(DescribeOption),
            InfoIntroduction,
            .. InfoOptions.All.Where(option => option.IsSupported).Select(DescribeInfoOption),
            "## Unsupported options",
            "Millrace recognizes these imgproxy options, and rejects a URL that uses one of them with 404.",
            ListUnsupported("Processing option", UrlOptionCatalogue.All),
            ListUnsupported("Info option", InfoOptions.All),
        ]);
    }

    private static string DescribeOption(UrlOption option) => Blocks(
        Describe(option, $"`{option.Name}`", UrlExamples.WithoutImage.GetValueOrDefault(option.Name)),
        ExampleTable(UrlExamples.WithImage.GetValueOrDefault(option.Name, [])));

    private static string DescribeInfoOption(UrlOption option) =>
        Describe(option, $"`{option.Name}` (info)", UrlExamples.Info.GetValueOrDefault(option.Name));

    private static string Describe(UrlOption option, string heading, string? example) => Blocks(
        $"### {heading}",
        Escape(option.Description),
        Facts(
            ("Aliases", CodeList(option.ShortNames)),
            ("Arguments", Escape(option.Arguments)),
            ("Differences from imgproxy", Escape(option.Difference)),
            ("Example", example is null ? "" : $"`{example}`")));

    private static string ListUnsupported(string header, IEnumerable<UrlOption> options) => Table(
        [header, "Aliases", "Reason"],
        options.Where(option => !option.IsSupported).Select(option => new[]
        {
            $"`{option.Name}`", CodeList(option.ShortNames),
            option.Difference.Length > 0 ? Escape(option.Difference) : "Not implemented.",
        }));
}
