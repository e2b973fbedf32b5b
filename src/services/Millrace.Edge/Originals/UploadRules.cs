using Millrace.Edge.Http.Problems;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Privacy;

namespace Millrace.Edge.Originals;

/// <summary>The options of an upload. The property names are part of upload tokens.</summary>
/// <param name="Formats">The names of the allowed formats, or null to allow all.</param>
/// <param name="PixelsMax">The limit on the pixels of all frames together, or null to apply only the plan's.</param>
internal sealed record UploadRules(
    IReadOnlyList<string>? Formats = null, long? PixelsMax = null, bool RemoveLocation = false)
{
    public const string RemoveLocationName = "removeLocation";

    /// <summary>Returns an error if an image is not allowed.</summary>
    public Problem? Check(ImageHeader image)
    {
        if (Formats?.Contains(image.Format.Name()) == false)
        {
            return Problem.Create(OriginalProblems.FormatNotAllowed, $"The image is {image.Format.Title()}.") with
            {
                Allowed = string.Join(", ", Formats),
            };
        }
        if (RemoveLocation && !LocationEraser.Supports(image.Format))
        {
            return Problem.Create(
                OriginalProblems.FormatNotAllowed, $"The location cannot be removed from {image.Format.Title()}.");
        }
        return image.PixelsTotal > PixelsMax
            ? Problem.Create(
                ProblemKinds.TooManyPixels, $"The image has {image.PixelsTotal} pixels; the URL allows {PixelsMax}.")
            : null;
    }
}
