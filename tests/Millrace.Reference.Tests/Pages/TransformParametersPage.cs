using Millrace.Imaging.Transforms;
using Millrace.Reference.Tests.Examples;
using static Millrace.Reference.Tests.Pages.Markdown;

namespace Millrace.Reference.Tests.Pages;

internal static class TransformParametersPage
{
    private const string Introduction = """
        # Transform parameters

        ```sh
        curl --data-binary @photo.jpg 'http://127.0.0.1:8080/v1/images:convert?width=300&format=webp' -o small.webp
        millrace convert photo.jpg small.webp --width 300
        ```

        Transform parameters describe a conversion for [uploads](../guides/convert-a-file.md),
        [jobs](../guides/jobs-and-webhooks.md) and [`millrace convert`](cli.md#millrace-convert). The order of the
        parameters does not matter. An unknown parameter, a repeated parameter or an invalid value returns 400
        `bad-parameter`. In a query string, write `%` as `%25`.

        Image URLs use [URL options](url-options.md) instead, and some names differ in meaning: the URL option
        `rt:fill` corresponds to `fit=cover`, and `rt:fit` corresponds to `fit=inside`.
        """;

    public static string Generate() => Blocks(
    [
        Introduction,
        Index(TransformParameters.All.Select(parameter => parameter.Name)),
        ExampleSources.Description,
        "## Parameters",
        .. TransformParameters.All.Select(Describe),
    ]);

    private static string Describe(TransformParameter parameter) => Blocks(
        $"### `{parameter.Name}`",
        Escape(parameter.Description),
        Facts(
            ("Values", Escape(parameter.Allowed)),
            ("Default", Escape(parameter.Default)),
            ("Example", TransformExamples.WithoutImage.TryGetValue(parameter.Name, out var text) ? $"`{text}`" : "")),
        ExampleTable(TransformExamples.WithImage.GetValueOrDefault(parameter.Name, [])));
}
