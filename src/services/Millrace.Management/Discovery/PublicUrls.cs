using System.Net;
using Microsoft.AspNetCore.Http;
using Millrace.Management.Regions;

namespace Millrace.Management.Discovery;

/// <summary>Determines the URLs at which clients reach the edges.</summary>
internal sealed class PublicUrls(RegionRepository regions)
{
    /// <summary>Returns the listen URLs of the edge in this process. Only a single server has any.</summary>
    public Func<IEnumerable<string>> GetLocalUrls { get; set; } = () => [];

    /// <summary>Returns the default public URL, or null if none is known, and the active regions.</summary>
    /// <param name="allowed">The names of the regions to include. Empty means every region.</param>
    public async Task<(string? Default, IReadOnlyList<RegionUrl> Regions)> FindAsync(
        HttpRequest request, IReadOnlyList<string> allowed)
    {
        var all = await regions.ListAsync(includeRemoved: false, request.HttpContext.RequestAborted);
        List<RegionUrl> found =
        [
            .. all.Where(region => allowed.Count == 0 || allowed.Contains(region.Name))
                .Select(region => new RegionUrl(region.Name, region.PublicUrl.AbsoluteUri.TrimEnd('/'))),
        ];
        var url = FindLocal(request) ?? found.FirstOrDefault()?.PublicUrl
            ?? await regions.FindDefaultUrlAsync(request.HttpContext.RequestAborted);
        return (url?.TrimEnd('/'), found);
    }

    private string? FindLocal(HttpRequest request)
    {
        var urls = GetLocalUrls().Select(url => new Uri(url)).ToList();
        if (urls.Count == 0) return null;

        // A request to the public port shows the URL that clients use, even behind a trusted proxy.
        if (urls.Exists(url => url.Port == request.HttpContext.Connection.LocalPort))
            return $"{request.Scheme}://{request.Host}{request.PathBase}";
        var isWildcard = IPAddress.TryParse(urls[0].DnsSafeHost, out var address)
            && (address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any));
        return $"{urls[0].Scheme}://{new HostString(isWildcard ? request.Host.Host : urls[0].Host, urls[0].Port)}";
    }
}
