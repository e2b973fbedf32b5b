using System.Text.Json;
using Millrace.Imaging.Transforms;

namespace Millrace.Edge.Api.Originals;

/// <summary>The body of a request to set or remove the focal point of an original.</summary>
/// <param name="Point">The new point, or null to remove the current one.</param>
internal sealed record FocalPointRequest(string Path = "", FocalPoint? Point = null)
{
    public const string PointField = "focalPoint";

    private const string Allowed = """an object such as {"x": 0.3, "y": 0.5} with numbers from 0 to 1, or null""";

    private static readonly JsonFields<FocalPointRequest> Fields = new JsonFields<FocalPointRequest>()
        .AddText("path", (request, value) => request with { Path = value })
        .AddNullable(PointField, Allowed, ReadPoint);

    // A body that merely lacks the field must not remove a point.
    private bool HasPointField { get; init; }

    /// <summary>Parses a JSON body. Returns an error if the body is invalid.</summary>
    public static Problem? Parse(ReadOnlyMemory<byte> text, out FocalPointRequest request)
    {
        request = new();
        if (Fields.Read(text, ref request) is { } invalid) return invalid;
        if (!request.HasPointField) return OriginalRequest.BadParameter(PointField, Allowed);
        return OriginalRequest.CheckPath(request.Path);
    }

    private static FocalPointRequest? ReadPoint(FocalPointRequest request, JsonElement value)
    {
        if (value.ValueKind == JsonValueKind.Null) return request with { Point = null, HasPointField = true };
        if (value.ValueKind != JsonValueKind.Object || value.GetPropertyCount() != 2) return null;
        if (ReadFraction(value, "x") is not { } x || ReadFraction(value, "y") is not { } y) return null;
        return request with { Point = FocalPoint.FromFractions(x, y), HasPointField = true };
    }

    private static double? ReadFraction(JsonElement point, string name)
    {
        if (!point.TryGetProperty(name, out var value) || value.ValueKind != JsonValueKind.Number) return null;
        return value.TryGetDouble(out var number) && number is >= 0 and <= 1 ? number : null;
    }
}
