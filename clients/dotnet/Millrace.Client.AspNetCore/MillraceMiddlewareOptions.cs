using Microsoft.AspNetCore.Http;

namespace Millrace.Client.AspNetCore;

/// <summary>The settings of <see cref="MillraceApplicationBuilderExtensions.UseMillrace"/>.</summary>
public sealed class MillraceMiddlewareOptions
{
    /// <summary>
    /// Path prefixes, such as <c>/photos</c>, whose files Millrace can read but the site does not serve. Below them, a
    /// request is sent to Millrace even if the site responds with 404. Default: none.
    /// </summary>
    public IList<PathString> ExternalPaths { get; } = [];

    /// <summary>The server's <c>Pictures:Secret</c>, which keeps other clients out. Default: none.</summary>
    public string? Secret { get; set; }

    /// <summary>The maximum time to wait for the start of a response. Default: 1 minute.</summary>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromMinutes(1);
}
