using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Millrace.Edge.Api.OpenApi;

/// <summary>A link on the home page. Register an instance as a service to add it.</summary>
public sealed record HomePageLink(string Path, string Title);

/// <summary>Writes the home page, as HTML for browsers and as plain text for other clients.</summary>
internal static class HomePage
{
    private const string Summary = "Millrace converts images.";

    private static readonly HomePageLink[] Links =
    [
        new("/docs", "Interactive API reference"), new("/openapi/v1.json", "OpenAPI document"),
        new("/health/ready", "Readiness check"), new("/metrics", "Prometheus metrics"),
    ];

    public static Task WriteAsync(HttpContext context)
    {
        var request = context.Request;
        var example = $"curl --data-binary @photo.jpg '{request.Scheme}://{request.Host}{request.PathBase}"
            + "/v1/images:convert?width=300&format=webp' -o small.webp";
        var links = context.RequestServices.GetServices<HomePageLink>().Concat(Links)
            .Select(link => link with { Path = request.PathBase.ToUriComponent() + link.Path });
        var isBrowser = request.Headers.Accept.ToString().Contains("text/html", StringComparison.Ordinal);
        context.Response.Headers.Append("Vary", "Accept");
        context.Response.ContentType = isBrowser ? "text/html; charset=utf-8" : "text/plain; charset=utf-8";
        return context.Response.WriteAsync(
            isBrowser ? ToHtml(example, links) : ToText(example, links), context.RequestAborted);
    }

    private static string ToText(string example, IEnumerable<HomePageLink> links) =>
        $"{Summary}\n\n  {example}\n\n" + string.Concat(links.Select(link => $"{link.Path,-18} {link.Title}\n"));

    private static string ToHtml(string example, IEnumerable<HomePageLink> links) => $"""
        <!DOCTYPE html>
        <html lang="en">
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <meta name="color-scheme" content="light dark">
        <title>Millrace</title>
        <h1>{Summary}</h1>
        <ul>{string.Concat(links.Select(ToListItem))}</ul>
        <p><code>{WebUtility.HtmlEncode(example)}</code></p>
        </html>
        """;

    private static string ToListItem(HomePageLink link) =>
        $"<li><a href=\"{WebUtility.HtmlEncode(link.Path)}\">{WebUtility.HtmlEncode(link.Title)}</a></li>";
}
