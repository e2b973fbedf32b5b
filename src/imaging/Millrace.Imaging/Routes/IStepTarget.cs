namespace Millrace.Imaging.Routes;

/// <summary>
/// A scaled image with its transform. The kernel implements the operations, so that services can read
/// <see cref="ConversionSteps"/> without referencing an image library.
/// </summary>
public interface IStepTarget
{
    void ConvertRequestedColors();

    void ConvertToGray();

    void BlurAreas();

    void BlurFaces();

    void Blur();

    void BlurProgressively();

    void Sharpen();

    void ApplyUnsharpMask();

    void AdjustTones();

    void Pixelate();

    void DrawCanvas();

    void DrawWatermarks();
}
