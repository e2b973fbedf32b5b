using System.Text.Json.Nodes;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Urls.Cloudflare;

/// <summary>The response to <c>format=json</c>: the size of the result, and the properties of the source.</summary>
internal sealed record CloudflareInfo(Transform Transform, CloudflareLayout Layout) : IInfoReport
{
    public byte[] Write(ImageHeader source, long sourceBytes)
    {
        var (width, height) = source.GetOrientedSize(autoOrient: true);
        var result = Geometry.GetResultSize(Layout.Resolve(Transform, source), width, height);
        var info = new JsonObject
        {
            ["width"] = result.Width,
            ["height"] = result.Height,
            ["original"] = new JsonObject
            {
                ["file_size"] = sourceBytes,
                ["width"] = width,
                ["height"] = height,
                ["format"] = source.Format.MediaType(),
            },
        };
        return System.Text.Encoding.UTF8.GetBytes(info.ToJsonString());
    }
}
