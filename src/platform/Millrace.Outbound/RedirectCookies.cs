using System.Net;

namespace Millrace.Outbound;

/// <summary>The cookies that servers set during the redirects of one call. Not thread-safe.</summary>
internal sealed class RedirectCookies
{
    private CookieContainer? _cookies;

    /// <summary>Stores the valid cookies of a redirect response.</summary>
    public void Store(HttpResponseMessage response, Uri url)
    {
        if (!response.Headers.NonValidated.TryGetValues("Set-Cookie", out var values)) return;
        _cookies ??= new CookieContainer();
        foreach (var value in values.Where(each => each.All(letter => letter is >= ' ' and <= '~')))
        {
            try
            {
                _cookies.SetCookies(url, value);
            }
            catch (CookieException)
            {
                // Browsers also ignore a cookie that is malformed or belongs to another domain.
            }
        }
    }

    /// <summary>Adds the cookies that apply to a URL to its request.</summary>
    public void AddTo(HttpRequestMessage request, Uri url)
    {
        if (_cookies?.GetCookieHeader(url) is { Length: > 0 } header)
            request.Headers.TryAddWithoutValidation("Cookie", header);
    }
}
