using Millrace.Imaging.Routes;
using Millrace.Imaging.Transforms;

namespace Millrace.Urls;

/// <summary>Recognizes a URL with a step that is not <see cref="StepTraits.Skippable"/>.</summary>
internal static class ContentEdits
{
    public static bool EditsContent(this ImageUrl url) =>
        url.Transform.EditsContent() || url.Layout is { EditsContent: true };

    public static bool EditsContent(this Transform transform) =>
        !ConversionSteps.AllHave(StepTraits.Skippable, transform);
}
