using System.Text.Encodings.Web;
using System.Text.Json;

namespace Millrace.WebConsole.Playground;

/// <summary>Writes code that reproduces the playground's result. The code reads secrets from the environment.</summary>
/// <param name="BaseUrl">The public URL of the service.</param>
/// <param name="Tenant">The tenant ID, or null with <c>--open</c>.</param>
public sealed record Snippets(string BaseUrl, string? Tenant)
{
    // The URL options for which the client libraries have a property.
    private static readonly Dictionary<string, string> Properties = new(StringComparer.Ordinal)
    {
        ["w"] = "Width",
        ["h"] = "Height",
        ["f"] = "Format",
        ["q"] = "Quality",
    };

    /// <summary>Returns a command that uploads a file and converts it.</summary>
    public string Curl(string fileName, TransformQuery query) => WriteCurl(
        $"--data-binary {QuoteForShell("@" + fileName)} ", $"images:convert?{query.ToEscapedText()}", fileName, query);

    /// <summary>Returns a command that converts a source on the server, so that its focal point applies.</summary>
    public string Curl(string source, string fileName, TransformQuery query) => WriteCurl(
        "", $"sources:convert?{query.With("source", source).ToEscapedText()}", fileName, query);

    /// <param name="options">The URL options, such as <c>w:300</c>.</param>
    public string CSharp(string source, IReadOnlyList<string> options, bool isSigned) => JoinLines(
        "using Millrace.Client;",
        "",
        "var urls = new ImageUrlBuilder(new MillraceOptions",
        "{",
        $"    BaseUrl = new Uri({Quote(BaseUrl)}),",
        Tenant is null ? null : $"    Tenant = {Quote(Tenant)},",
        isSigned ? "    SigningKey = Environment.GetEnvironmentVariable(\"SIGNING_KEY\")," : null,
        isSigned ? "    SigningSalt = Environment.GetEnvironmentVariable(\"SIGNING_SALT\")," : null,
        "});",
        $"var url = urls.Build({Quote(source)}, new ImageUrlOptions",
        "{",
        JoinLines([.. ToProperties(options).Select(each => $"    {each.Name} = {each.Value},")]),
        "});");

    /// <param name="options">The URL options, such as <c>w:300</c>.</param>
    public string TypeScript(string source, IReadOnlyList<string> options, bool isSigned) => JoinLines(
        isSigned
            ? "import { ImageUrlSigner } from \"@millrace/client/server\";"
            : "import { ImageUrlBuilder } from \"@millrace/client\";",
        "",
        isSigned ? "const urls = new ImageUrlSigner({" : "const urls = new ImageUrlBuilder({",
        $"  baseUrl: {Quote(BaseUrl)},",
        Tenant is null ? null : $"  tenant: {Quote(Tenant)},",
        isSigned ? "  key: process.env.SIGNING_KEY," : null,
        isSigned ? "  salt: process.env.SIGNING_SALT," : null,
        "});",
        $"const url = {(isSigned ? "await " : "")}urls.url({Quote(source)}, {{",
        JoinLines([.. ToProperties(options).Select(each => $"  {each.Name.ToLowerInvariant()}: {each.Value},")]),
        "});");

    private string WriteCurl(string upload, string operation, string fileName, TransformQuery query)
    {
        var format = query.Get("format");
        var extension = format is "" or "auto" ? Path.GetExtension(fileName) : "." + format;
        return JoinLines(
            $"curl --fail-with-body {upload}\\",
            Tenant is null ? null : "  -H \"Authorization: Bearer $API_KEY\" \\",
            $"  {QuoteForShell($"{BaseUrl}/v1/{operation}")} \\",
            $"  -o {QuoteForShell("result" + extension)}");
    }

    private static IEnumerable<(string Name, string Value)> ToProperties(IReadOnlyList<string> options)
    {
        List<string> extra = [];
        foreach (var option in options)
        {
            var parts = option.Split(':', 2);
            if (!Properties.TryGetValue(parts[0], out var name)) extra.Add(option);
            else yield return (name, name == "Format" ? Quote(parts[1]) : parts[1]);
        }
        if (extra.Count > 0) yield return ("Extra", Quote(string.Join('/', extra)));
    }

    private static string JoinLines(params string?[] lines) => string.Join('\n', lines.OfType<string>());

    // A JSON string is also a valid string literal in C# and in TypeScript.
    private static string Quote(string text) =>
        $"\"{JsonEncodedText.Encode(text, JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}\"";

    private static string QuoteForShell(string text) => $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}
