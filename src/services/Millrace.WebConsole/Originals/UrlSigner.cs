using Millrace.Urls.Inspection;
using Millrace.WebConsole.Api;

namespace Millrace.WebConsole.Originals;

/// <summary>Requests image URLs from the API, which signs them with the tenant's newest signing pair.</summary>
internal static class UrlSigner
{
    /// <summary>The error code for a tenant that has no signing pair.</summary>
    public const string PairMissing = "signing-pair-missing";

    /// <param name="options">URL options, separated by slashes.</param>
    public static Task<SignedUrl> SignAsync(
        ConsoleSession session, string original, string options, CancellationToken token) =>
        session.Management.PostAsync<SignedUrl>("v1/account/urls:sign", new
        {
            Source = OriginalPaths.GetSource(original),
            Options = options.Length == 0 ? null : options,
            BaseUrl = session.PublicUrl,
        }, token);
}
