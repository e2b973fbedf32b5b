using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Millrace.Edge.Http.Telemetry;

/// <summary>
/// Middleware that redacts metrics served on the public listener. Each broker address is replaced by the broker's index
/// in the configuration.
/// </summary>
/// <param name="nodes">The addresses of all brokers, in configuration order.</param>
internal sealed partial class PublicMetrics(IReadOnlyList<string> nodes)
{
    /// <summary>Buffers the metrics response and sends it with the broker addresses redacted.</summary>
    public async Task HandleAsync(HttpContext context, RequestDelegate next)
    {
        var body = context.Response.Body;
        using var page = new MemoryStream();
        context.Response.Body = page;
        // Scrapers request compression, but the text must be uncompressed to be redacted.
        context.Request.Headers.AcceptEncoding = StringValues.Empty;
        try
        {
            await next(context);
        }
        finally
        {
            context.Response.Body = body;
        }
        var text = Encoding.UTF8.GetBytes(Redact(Encoding.UTF8.GetString(page.ToArray())));
        context.Response.ContentLength = text.Length;
        await body.WriteAsync(text, context.RequestAborted);
    }

    /// <summary>
    /// Replaces each node address with its index, or with <c>other</c> if the node is not configured.
    /// </summary>
    public string Redact(string text) =>
        NodeLabelPattern().Replace(text, match => $"node=\"{GetNodeLabel(match.Groups[1].Value)}\"");

    private string GetNodeLabel(string node)
    {
        for (var number = 0; number < nodes.Count; number++)
        {
            if (Matches(nodes[number], node)) return number.ToString(CultureInfo.InvariantCulture);
        }
        return "other";
    }

    // The metric label always includes the port, but the configured address may omit the default port.
    private static bool Matches(string address, string node) =>
        Uri.TryCreate(address, UriKind.Absolute, out var uri)
        && (uri.Port < 0
            ? node.StartsWith(uri.Host + ":", StringComparison.OrdinalIgnoreCase)
            : node.Equals($"{uri.Host}:{uri.Port}", StringComparison.OrdinalIgnoreCase));

    [GeneratedRegex("(?<=[{,])node=\"([^\"]*)\"")]
    private static partial Regex NodeLabelPattern();
}
