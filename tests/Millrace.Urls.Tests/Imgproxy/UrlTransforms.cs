using Millrace.Imaging.Transforms;

namespace Millrace.Urls.Tests.Imgproxy;

internal static class UrlTransforms
{
    /// <summary>Returns an API transform with the centering rule of image URLs.</summary>
    public static Transform WithUrlCentering(this Transform transform) =>
        CanonicalTransform.Normalize(transform with { Centering = Centering.Imgproxy });
}
