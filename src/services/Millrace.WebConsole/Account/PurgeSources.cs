using Millrace.Core.Identity;
using Millrace.Core.Originals;
using Millrace.Imaging.Dialects;
using Millrace.Urls.Inspection;
using Millrace.WebConsole.Api;

namespace Millrace.WebConsole.Account;

/// <summary>Finds the sources whose cached results a user means, from a source or from an image URL.</summary>
internal sealed class PurgeSources(ConsoleSession session, CancellationToken cancellationToken)
{
    private static readonly string[] StorageSchemes = ["local:///", "s3://", "abs://", "gs://"];

    /// <summary>Returns no source for any other text, and two if the text can be read in both ways.</summary>
    /// <exception cref="ApiException">The tenant's settings could not be read.</exception>
    public async Task<List<string>> FindAsync(string text)
    {
        if (IsStored(text)) return [text];
        List<string> sources = await IsWebSourceAsync(text) ? [text] : [];
        if (!text.StartsWith('/') && ParseWebUrl(text) is null) return sources;

        // An image URL whose signature has expired still names its source.
        var explained = await session.Management.PostAsync<ExplainedUrl>(
            "v1/account/urls:explain", new { Url = text }, cancellationToken);
        if (explained.Source is not { } source || explained.Parts is [{ Rejected: true }, ..]) return sources;
        return IsStored(source) || await IsWebSourceAsync(source) ? [.. sources.Union([source])] : sources;
    }

    private static bool IsStored(string text) => OriginalPath.FromSource(text) is not null
        || StorageSchemes.Any(scheme => text.StartsWith(scheme, StringComparison.Ordinal) && text != scheme);

    private static Uri? ParseWebUrl(string text) =>
        Uri.TryCreate(WebUrl.Escape(text), UriKind.Absolute, out var url) && url.Scheme is "http" or "https"
            ? url
            : null;

    private async Task<bool> IsWebSourceAsync(string text)
    {
        if (ParseWebUrl(text) is not { } url) return false;

        // The site's sources are in the server's settings, which the API does not list.
        if (session.Tenant is { IsSite: true })
            return !text.StartsWith(session.PublicUrl + "/", StringComparison.OrdinalIgnoreCase);
        var allowed = await session.Management.GetAsync<SourcesForm>("v1/account/sources", cancellationToken);
        return allowed.Sources.Any(each => new AllowedSource(each.Scheme, each.Host, each.Port).Matches(url));
    }
}
