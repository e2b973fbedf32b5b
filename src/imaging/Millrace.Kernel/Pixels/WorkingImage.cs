using System.Numerics;
using Millrace.Imaging.Transforms;
using NetVips;

namespace Millrace.Kernel.Pixels;

/// <summary>
/// The image being processed by the pipeline: one libvips image with animation frames stacked vertically. Each step
/// replaces the image and disposes the previous one. libvips holds its own references to inputs it still needs.
/// </summary>
internal sealed class WorkingImage(Image image, int frames) : IDisposable
{
    public Image Image { get; private set; } = image;

    public int Frames { get; private set; } = frames;

    /// <summary>The scale, crop and canvas dimensions, or null before scaling.</summary>
    public ScalePlan? Plan { get; set; }

    /// <summary>Maps coordinates in the oriented source image, before trim and crop, to the current frame.</summary>
    public Matrix3x2 FromSource { get; set; } = Matrix3x2.Identity;

    /// <summary>Whether the image has been downscaled.</summary>
    public bool IsDownscaled => Math.Abs(FromSource.GetDeterminant()) < 1;

    /// <summary>The dimensions of the source image after orientation is applied.</summary>
    public (int Width, int Height) SourceSize { get; init; }

    /// <summary>Whether the source image is a graphic instead of a photograph, which affects the encoder.</summary>
    public bool IsGraphic { get; set; }

    public int Width => Image.Width;

    public int Height => Image.Height / Frames;

    public void Apply(Func<Image, Image> step)
    {
        var next = step(Image);
        if (ReferenceEquals(next, Image)) return;
        Image.Dispose();
        Image = next;
    }

    /// <summary>Applies a step to each frame separately. The step must return the same size for every frame.</summary>
    public void ApplyToFrames(Func<Image, Image> step)
    {
        if (Frames == 1)
        {
            Apply(step);
            return;
        }
        Apply(image => Join(image, [.. Enumerable.Range(0, Frames)], step));
    }

    /// <summary>Removes all frames but those with the given ascending indices.</summary>
    public void KeepFrames(IReadOnlyList<int> indices)
    {
        if (indices.Count == Frames) return;
        Apply(image => Join(image, indices, frame => frame));
        Frames = indices.Count;
    }

    /// <summary>Evaluates the image into memory so that later steps have random access.</summary>
    public void Materialize() => Apply(image => image.CopyMemory());

    public void Dispose() => Image.Dispose();

    private Image Join(Image image, IReadOnlyList<int> indices, Func<Image, Image> step)
    {
        var height = Height;
        var frames = new Image[indices.Count];
        try
        {
            for (var i = 0; i < frames.Length; i++)
            {
                using var frame = image.ExtractArea(0, indices[i] * height, image.Width, height);
                var stepped = step(frame);
                frames[i] = ReferenceEquals(stepped, frame) ? frame.Copy() : stepped;
            }
            using var joined = Image.Arrayjoin(frames, across: 1);
            var pageHeight = frames[0].Height;
            return joined.Mutate(mutable => mutable.Set(GValue.GIntType, "page-height", pageHeight));
        }
        finally
        {
            foreach (var frame in frames)
            {
                frame?.Dispose();
            }
        }
    }
}
