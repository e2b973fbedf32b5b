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
            var found = $"The image is {image.Format.Title()}.";
            return NameFormats(Problem.Create(OriginalProblems.FormatNotAllowed, found));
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

    /// <summary>Replaces the advice in an error about a file's format with the allowed formats.</summary>
    public Problem NameFormats(Problem problem)
    {
        if (Formats is null) return problem;
        if (problem.Kind != OriginalProblems.FormatNotAllowed && problem.Kind != ProblemKinds.UnsupportedFormat)
            return problem;
        var allowed = string.Join(", ", Formats);
        var advice = $"Use one of these formats: {allowed}.";
        var detail = problem.Detail.Replace(problem.Kind.Advice, advice, StringComparison.Ordinal);
        return problem with { Detail = detail, Allowed = allowed };
    }
}
