using Millrace.Imaging.Transforms;
using Millrace.Urls.Imgproxy;
using Millrace.WebConsole.Api;
using SignedUrl = Millrace.Urls.Inspection.SignedUrl;

namespace Millrace.WebConsole.Playground;

/// <summary>The image URL of a stored photo, and an <c>img</c> element for it.</summary>
internal sealed record PhotoLinks(string Source, WrittenUrlOptions Written, SignedUrl Url, string Element)
{
    /// <exception cref="ApiException">A URL could not be signed.</exception>
    public static async Task<PhotoLinks> CreateAsync(
        ConsoleSession session, Photo photo, Transform transform, CancellationToken token)
    {
        var url = await SignAsync(transform);
        var (width, height) = (Math.Max(1, photo.Image.Width), Math.Max(1, photo.Image.Height));
        var variants = await Task.WhenAll(SrcSet.GetVariants(transform, width, height).Select(
            async variant => ((await SignAsync(variant.Transform)).Url, variant.Width)));
        return new(
            photo.Source, UrlOptionWriter.Write(transform), url,
            SrcSet.Write(url.Url, Geometry.GetResultSize(transform, width, height).Width, variants));

        Task<SignedUrl> SignAsync(Transform each) =>
            PhotoLinks.SignAsync(session, photo.Source, string.Join('/', UrlOptionWriter.Write(each).Options), token);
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
