using Millrace.Imaging.Formats;
using Millrace.Imaging.Routes;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Operations;

/// <summary>Implements the rows of <see cref="ConversionSteps"/> between scaling and encoding.</summary>
/// <param name="chooseFormat">Returns the output format, which can depend on the filtered image.</param>
/// <param name="drawWatermarks">Draws the watermarks, whose images are part of the request.</param>
internal sealed class StepTarget(
    WorkingImage picture, Transform transform, Func<ImageFormat> chooseFormat, Action? drawWatermarks = null)
    : IStepTarget
{
    private bool _isInMemory;

    public void Apply(IEnumerable<ConversionStep> steps)
    {
        foreach (var step in steps) step.Apply?.Invoke(this);
    }

    public void ConvertRequestedColors() => transform = KeptProfile.Convert(picture, transform);

    public void ConvertToGray() => Load().Apply(image => image.Colourspace(Enums.Interpretation.Bw));

    public void BlurAreas() => Blurring.Apply(Load(), transform.BlurAreas!);

    public void BlurFaces() => Blurring.ApplyToFaces(Load(), transform.BlurFaces);

    public void Blur() => Effects.Blur(Load(), (double)transform.Blur);

    public void BlurProgressively() => Load().ApplyToFrames(image => Blurring.Apply(image, transform.ProgressiveBlur!));

    public void Sharpen() => Effects.Sharpen(Load(), (double)transform.Sharpen);

    public void ApplyUnsharpMask()
    {
        if (transform.Unsharp is { } mask && (mask.Always || (transform.Sharpen == 0 && picture.IsDownscaled)))
            Effects.Sharpen(Load(), mask);
    }

    public void AdjustTones() => ColorAdjustments.Apply(Load(), transform.Tones!);

    public void Pixelate() => Effects.Pixelate(Load(), transform.Pixelate);

    public void DrawCanvas() => Backdrop.Apply(picture, transform, chooseFormat());

    public void DrawWatermarks() => drawWatermarks?.Invoke();

    // Filters need random access, so the first one copies the image to memory.
    private WorkingImage Load()
    {
        if (!_isInMemory) picture.Materialize();
        _isInMemory = true;
        return picture;
    }
}
