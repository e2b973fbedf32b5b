using Millrace.Imaging.Transforms;
using Millrace.Urls.Imgproxy;
using Millrace.WebConsole.Api;
using Millrace.WebConsole.Originals;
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
            OriginalPaths.GetSource(photo.Original!), UrlOptionWriter.Write(transform), url,
            SrcSet.Write(url.Url, Geometry.GetResultSize(transform, width, height).Width, variants));

        Task<SignedUrl> SignAsync(Transform each) => UrlSigner.SignAsync(
            session, photo.Original!, string.Join('/', UrlOptionWriter.Write(each).Options), token);
    }
}
