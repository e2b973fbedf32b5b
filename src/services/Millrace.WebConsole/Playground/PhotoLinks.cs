using Millrace.Imaging.Transforms;
using Millrace.Urls.Imgproxy;
using Millrace.WebConsole.Api;
using SignedUrl = Millrace.Urls.Inspection.SignedUrl;

namespace Millrace.WebConsole.Playground;

/// <summary>The image URL of a stored photo, and an <c>img</c> element for it.</summary>
internal sealed record PhotoLinks(string Source, WrittenUrlOptions Written, SignedUrl Url, string Element)
{
    private const int VersionLength = 8;

    /// <summary>Whether the photo is an original, but the tenant's URLs may not contain its version.</summary>
    public bool IsVersionRejected { get; init; }

    /// <param name="version">
    /// The version of an original, or null for another source. Browsers keep an image for a year, so the URLs must
    /// change with the file and its focal point.
    /// </param>
    /// <exception cref="ApiException">A URL could not be signed.</exception>
    public static async Task<PhotoLinks> CreateAsync(
        ConsoleSession session, Photo photo, ParsedTransform parsed, string? version, CancellationToken token)
    {
        if (version is null) return await BuildAsync(session, photo, parsed, [], token);
        try
        {
            return await BuildAsync(session, photo, parsed, ["cb:" + version[..VersionLength]], token);
        }
        catch (ApiException error) when (error.Status == 400)
        {
            return await BuildAsync(session, photo, parsed, [], token) with { IsVersionRejected = true };
        }
    }

    private static async Task<PhotoLinks> BuildAsync(
        ConsoleSession session, Photo photo, ParsedTransform parsed, string[] extra, CancellationToken token)
    {
        var transform = parsed.Transform;
        var url = await SignAsync(transform);
        var (width, height) = (Math.Max(1, photo.Image.Width), Math.Max(1, photo.Image.Height));
        var variants = await Task.WhenAll(SrcSet.GetVariants(transform, width, height).Select(
            async variant => ((await SignAsync(variant.Transform)).Url, variant.Width)));
        return new(
            photo.Source, Write(transform), url,
            SrcSet.Write(url.Url, Geometry.GetResultSize(transform, width, height).Width, variants));

        Task<SignedUrl> SignAsync(Transform each) =>
            PhotoLinks.SignAsync(session, photo.Source, string.Join('/', Write(each).Options), token);

        WrittenUrlOptions Write(Transform each)
        {
            var written = UrlOptionWriter.Write(each, parsed.NamesPosition);
            return written with { Options = [.. written.Options, .. extra] };
        }
    }

    /// <summary>Requests a URL from the API, which signs it with the tenant's newest signing pair.</summary>
    /// <param name="options">URL options, separated by slashes.</param>
    public static Task<SignedUrl> SignAsync(
        ConsoleSession session, string source, string options, CancellationToken token) =>
        session.Management.PostAsync<SignedUrl>("v1/account/urls:sign", new
        {
            Source = source,
            Options = options.Length == 0 ? null : options,
            BaseUrl = session.PublicUrl,
        }, token);
}
