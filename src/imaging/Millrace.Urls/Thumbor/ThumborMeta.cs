using System.Text.Json.Nodes;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Urls.Thumbor;

/// <summary>The response to a <c>/meta/</c> URL, which lists the operations instead of performing them.</summary>
/// <param name="Url">The source as the client named it, so that the server's base URL stays private.</param>
internal sealed record ThumborMeta(string Url, ThumborLayout Layout, bool AutoOrient) : IInfoReport
{
    public byte[] Write(ImageHeader source, long sourceBytes)
    {
        var (width, height) = source.GetOrientedSize(AutoOrient);
        var plan = ThumborPlan.Create(Layout, width, height);
        var points = plan.Focals.Count > 0
            ? plan.Focals.Select(point => Describe(point, "Explicit"))
            : [Describe(plan.GetAlignmentPoint(Layout), "alignment")];
        var meta = new JsonObject
        {
            ["source"] = new JsonObject
            {
                ["url"] = Url,
                ["width"] = width,
                ["height"] = height,
                ["frameCount"] = source.Frames,
            },
            ["operations"] = new JsonArray([.. GetOperations(plan)]),
            ["target"] = new JsonObject { ["width"] = plan.Resized.Width, ["height"] = plan.Resized.Height },
            ["focal_points"] = new JsonArray([.. points]),
        };
        return System.Text.Encoding.UTF8.GetBytes(new JsonObject { ["thumbor"] = meta }.ToJsonString());
    }

    private IEnumerable<JsonObject> GetOperations(ThumborPlan plan)
    {
        if (plan.ManualCrop is { } crop) yield return Describe(crop);
        if (plan.Window is { } window) yield return Describe(window);
        var (area, size) = (plan.GetSourceArea(), plan.Resized);
        if (size != new PixelSize(area.Width, area.Height))
            yield return new() { ["type"] = "resize", ["width"] = size.Width, ["height"] = size.Height };
        if (Layout.FlipsHorizontally) yield return new() { ["type"] = "flip_horizontally" };
        if (Layout.FlipsVertically) yield return new() { ["type"] = "flip_vertically" };
    }

    private static JsonObject Describe(PixelRectangle crop) => new()
    {
        ["type"] = "crop",
        ["left"] = crop.X,
        ["top"] = crop.Y,
        ["right"] = crop.X + crop.Width,
        ["bottom"] = crop.Y + crop.Height,
    };

    private static JsonObject Describe(FocalArea point, string origin) => new()
    {
        ["x"] = point.X,
        ["y"] = point.Y,
        ["z"] = point.Weight,
        ["height"] = point.Height,
        ["width"] = point.Width,
        ["origin"] = origin,
    };
}
