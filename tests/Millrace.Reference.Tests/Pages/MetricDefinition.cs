using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Millrace.Testing;

namespace Millrace.Reference.Tests.Pages;

/// <summary>A metric instrument, as declared in the source code.</summary>
/// <param name="Type">The Prometheus type: counter, gauge or histogram.</param>
/// <param name="Labels">The labels in the instrument's <c>InitializeToZero</c> call, formatted as Markdown.</param>
internal sealed record MetricDefinition(string Name, string Type, string Unit, string Description, string Labels)
{
    /// <summary>The name under which the OpenTelemetry exporter publishes the instrument to Prometheus.</summary>
    public string PrometheusName
    {
        get
        {
            var name = Name.Replace('.', '_');
            var unit = Unit switch { "s" => "_seconds", "By" => "_bytes", _ => "" };
            return name + (name.EndsWith(unit, StringComparison.Ordinal) ? "" : unit)
                + (Type == "counter" ? "_total" : "");
        }
    }

    /// <summary>
    /// Finds every call of a <c>Create…</c> method with an argument such as <c>"millrace.a.b"</c>. This reads the
    /// source code, because no single process creates all instruments.
    /// </summary>
    public static IEnumerable<MetricDefinition> FindAll() =>
        from path in Directory.EnumerateFiles(Path.Combine(TestFiles.Root, "src"), "*.cs", SearchOption.AllDirectories)
        let code = File.ReadAllText(path)
        where code.Contains("\"millrace.", StringComparison.Ordinal)
        from call in CSharpSyntaxTree.ParseText(code).GetRoot().DescendantNodes().OfType<InvocationExpressionSyntax>()
        let method = ((call.Expression as MemberAccessExpressionSyntax)?.Name ?? call.Expression).GetFirstToken().Text
        let texts = GetLiterals(call.ArgumentList.Arguments)
        where method.StartsWith("Create", StringComparison.Ordinal)
            && texts is [var name, _, ..] && name.StartsWith("millrace.", StringComparison.Ordinal)
        select new MetricDefinition(
            texts[0], ToPrometheusType(method), GetUnit(method, texts), texts[^1], GetLabels(call));

    private static string ToPrometheusType(string method) => method switch
    {
        "CreateCounter" or "CreateObservableCounter" => "counter",
        "CreateHistogram" or "CreateDurationHistogram" => "histogram",
        "CreateGauge" or "CreateObservableGauge" or "CreateUpDownCounter" or "CreateObservableUpDownCounter" => "gauge",
        _ => throw new InvalidDataException($"Add the instrument factory {method} to {nameof(MetricDefinition)}."),
    };

    private static string GetUnit(string method, List<string> texts) =>
        texts is [_, var unit, _] ? unit : method == "CreateDurationHistogram" ? "s" : "";

    private static string GetLabels(InvocationExpressionSyntax call)
    {
        if (call.Parent?.Parent is not InvocationExpressionSyntax { ArgumentList.Arguments: [var first, ..] all })
            return "";
        if (first.Expression is TupleExpressionSyntax names) return Markdown.CodeList(GetLiterals(names.Arguments));
        var texts = GetLiterals(all);
        return $"`{texts[0]}`" + (texts.Count > 1 ? $" ({string.Join(", ", texts.Skip(1))})" : "");
    }

    private static List<string> GetLiterals(IEnumerable<ArgumentSyntax> arguments) =>
        [.. arguments.Select(argument => GetText(argument.Expression)).OfType<string>()];

    // Returns the value of a string literal or of a concatenation of literals, or null for any other expression.
    private static string? GetText(ExpressionSyntax expression) => expression switch
    {
        LiteralExpressionSyntax literal => literal.Token.Value as string,
        BinaryExpressionSyntax { OperatorToken.Text: "+" } sum
            when GetText(sum.Left) is { } left && GetText(sum.Right) is { } right => left + right,
        _ => null,
    };
}
