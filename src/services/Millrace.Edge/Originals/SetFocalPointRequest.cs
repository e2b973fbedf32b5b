using System.ComponentModel;
using Millrace.Edge.Api.Requests;

namespace Millrace.Edge.Originals;

// The point is required, because a body that merely lacks the field must not remove a point.
internal sealed record SetFocalPointRequest(
    [property: Description("The path of the original.")] string Path,
    [property: Description("The point in the upright image, from its top left corner, or null to remove the point.")]
    SetFocalPointRequest.Fractions? FocalPoint) : ActionRequest
{
    private const string Allowed = """an object such as {"x": 0.3, "y": 0.5} with numbers from 0 to 1, or null""";

    protected override Problem? Check() => FocalPoint is null or { X: >= 0 and <= 1, Y: >= 0 and <= 1 }
        ? OriginalRequest.CheckPath(Path)
        : OriginalRequest.BadParameter("focalPoint", Allowed);

    internal sealed record Fractions(
        [property: Description("A fraction of the width, from 0 to 1.")] double X,
        [property: Description("A fraction of the height, from 0 to 1.")] double Y);
}
