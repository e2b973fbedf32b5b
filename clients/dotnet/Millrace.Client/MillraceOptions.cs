namespace Millrace.Client;

/// <summary>The settings of <see cref="MillraceClient"/> and <see cref="ImageUrlBuilder"/>.</summary>
public sealed class MillraceOptions
{
    /// <summary>The server's URL, such as <c>https://images.example.com</c>. It can include a path.</summary>
    public Uri? BaseUrl { get; set; }

    /// <summary>The API key or another bearer token. A server started with <c>--open</c> needs none.</summary>
    public string? ApiKey { get; set; }

    /// <summary>The start of image URLs, such as the URL of a CDN. Default: <see cref="BaseUrl"/>.</summary>
    public Uri? ImageBaseUrl { get; set; }

    /// <summary>
    /// The tenant ID for the <c>/t/TENANT</c> prefix of image URLs. Omit it with <c>Pictures:Site</c>, or if the host
    /// name is assigned to the tenant.
    /// </summary>
    public string? Tenant { get; set; }

    /// <summary>The key of the signing pair, in hexadecimal. Without a pair, image URLs are unsigned.</summary>
    public string? SigningKey { get; set; }

    /// <summary>The salt of the signing pair, in hexadecimal.</summary>
    public string? SigningSalt { get; set; }

    /// <summary>The server's <c>Pictures:SignatureSize</c>, in bytes. Range: 1 to 32. Default: 32.</summary>
    public int SignatureSize { get; set; } = 32;

    /// <summary>The maximum number of retries of one request. 0 disables retries. Default: 3.</summary>
    public int MaxRetries { get; set; } = 3;

    /// <summary>The maximum time from the first attempt of a request to its last retry. Default: 1 minute.</summary>
    public TimeSpan RetryTimeout { get; set; } = TimeSpan.FromMinutes(1);

    /// <summary>Returns a base URL with a trailing slash, so that relative URLs keep its path.</summary>
    internal static Uri RequireBaseUrl(Uri? url) => url is { IsAbsoluteUri: true, Scheme: "http" or "https" }
        ? new Uri(url.GetLeftPart(UriPartial.Path).TrimEnd('/') + "/")
        : throw new ArgumentException(
            "Set MillraceOptions.BaseUrl to the server's HTTP or HTTPS URL, such as https://images.example.com.");
}
