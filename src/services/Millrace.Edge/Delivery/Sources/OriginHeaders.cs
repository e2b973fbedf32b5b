using System.Net.Http.Headers;
using System.Text;
using Millrace.Imaging.Dialects;

namespace Millrace.Edge.Delivery.Sources;

/// <summary>Decides which requests carry the headers of one <see cref="OriginOptions"/> entry. Immutable.</summary>
internal sealed class OriginHeaders
{
    private readonly Uri _prefix;
    private readonly string _directory;
    private readonly IReadOnlyList<string> _tenants;
    private readonly ILookup<string, string> _headers;

    /// <summary>Prepares an entry that has passed <see cref="OriginOptionsValidator"/>.</summary>
    public OriginHeaders(OriginOptions origin)
    {
        _prefix = new Uri(origin.Prefix);
        _directory = Uri.UnescapeDataString(_prefix.AbsolutePath).TrimEnd('/') + "/";
        _tenants = origin.Tenants;
        _headers = GetHeaders(origin).ToLookup(each => each.Name, each => each.Value, StringComparer.OrdinalIgnoreCase);
    }

    /// <summary>The length of the prefix's path. The longest matching prefix takes precedence.</summary>
    public int PathLength => _directory.Length;

    /// <summary>Checks whether the owner of a fetch may use this entry.</summary>
    public bool IsAvailableTo(HttpFetch fetch) => fetch.IsForServer || _tenants.Contains(fetch.Tenant);

    /// <summary>Checks whether a URL is under the prefix, however the origin decodes it.</summary>
    public bool Covers(Uri url)
    {
        if (url.Scheme != _prefix.Scheme || url.GetAsciiHost() != _prefix.GetAsciiHost() || url.Port != _prefix.Port)
            return false;
        var path = Uri.UnescapeDataString(url.AbsolutePath) + "/";
        return path.StartsWith(_directory, StringComparison.Ordinal) && !WebUrl.HasParentSegment(url.AbsolutePath);
    }

    /// <summary>Adds the headers to a request, replacing default headers of the same name.</summary>
    public void AddTo(HttpRequestHeaders headers)
    {
        foreach (var header in _headers)
        {
            if (headers.NonValidated.Contains(header.Key)) headers.Remove(header.Key);
            headers.TryAddWithoutValidation(header.Key, header);
        }
    }

    private static IEnumerable<(string Name, string Value)> GetHeaders(OriginOptions origin)
    {
        if (origin.UserAgent is { } agent) yield return ("User-Agent", agent);
        if (origin.Token is { } token) yield return ("Authorization", "Bearer " + token);
        if (origin.UserName is { } user)
        {
            var credentials = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{origin.Password}"));
            yield return ("Authorization", "Basic " + credentials);
        }
        foreach (var parts in origin.Headers.Select(header => header.Split(':', 2)))
            yield return (parts[0], parts[1].Trim());
    }
}
