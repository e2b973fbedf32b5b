using Millrace.Imaging.Transforms;

namespace Millrace.Imaging.Tests.Transforms;

/// <summary>Valid queries generated from the parameter catalogue, so they include every new parameter.</summary>
internal static class TransformExamples
{
    // Some parameters are valid only in combination with others.
    private static readonly string[] Contexts =
    [
        "", "width=10&height=10", "width=10&height=10&extend=true", "crop=5,5", "trim=10",
        "width=10&height=10&fit=cover&crop=5,5&extend=true", "watermark=upload",
        "watermark=upload&watermark-gravity=south-east", "width=10&height=10&fit=cover&gravity=face",
        "rotate=10&watermark=upload&watermark3=text:a&watermark3-rotate=5", "watermark=text:a",
    ];

    /// <summary>Each parameter's example and choices, in every context in which they are valid.</summary>
    public static IReadOnlyList<(string Query, Transform Transform)> All { get; } =
    [
        .. from parameter in TransformParameters.All
           from value in parameter.Choices.Append(parameter.Example).Distinct()
           from context in Contexts
           let query = $"{context}&{parameter.Name}={Uri.EscapeDataString(value)}".TrimStart('&')
           let transform = TransformParser.Parse(query).Value?.Transform
           where transform is not null
           select (query, transform),
    ];
}
