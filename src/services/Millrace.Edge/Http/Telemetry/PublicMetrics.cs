using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Millrace.Edge.Http.Telemetry;

/// <summary>
/// Metrics where clients are served: brokers have numbers there, by their place in the settings, in place of addresses.
/// </summary>
/// <param name="nodes">Addresses of all brokers, in order.</param>
internal sealed partial class PublicMetrics(IReadOnlyList<string> nodes)
{
    /// <summary>Has a page made, and sends it without addresses.</summary>
    public async Task HandleAsync(HttpContext context, RequestDelegate next)
    {
        var body = context.Response.Body;
        using var page = new MemoryStream();
        context.Response.Body = page;
        // Who scrapes wants it compressed, and what is compressed cannot be read here.
        context.Request.Headers.AcceptEncoding = StringValues.Empty;
        try
        {
            await next(context);
        }
        finally
        {
            context.Response.Body = body;
        }
        var text = Encoding.UTF8.GetBytes(Hide(Encoding.UTF8.GetString(page.ToArray())));
        context.Response.ContentLength = text.Length;
        await body.WriteAsync(text, context.RequestAborted);
    }

    /// <summary>The text with a number in place of each node's address; <c>other</c> for one not named.</summary>
    public string Hide(string text) => Node().Replace(text, match => $"node=\"{NumberOf(match.Groups[1].Value)}\"");

    private string NumberOf(string node)
    {
        for (var number = 0; number < nodes.Count; number++)
        {
            if (Is(nodes[number], node)) return number.ToString(CultureInfo.InvariantCulture);
        }
        return "other";
    }

    // A metric has host and port; the settings may leave the usual port out.
    private static bool Is(string address, string node) =>
        Uri.TryCreate(address, UriKind.Absolute, out var uri)
        && (uri.Port < 0
            ? node.StartsWith(uri.Host + ":", StringComparison.OrdinalIgnoreCase)
            : node.Equals($"{uri.Host}:{uri.Port}", StringComparison.OrdinalIgnoreCase));

    [GeneratedRegex("(?<=[{,])node=\"([^\"]*)\"")]
    private static partial Regex Node();
}
