using System.Diagnostics.CodeAnalysis;
using System.Numerics;
using Millrace.Imaging.Faces;
using Millrace.Imaging.Transforms;
using Millrace.Jpeg.Planes;
using NetVips;

namespace Millrace.Kernel.Pixels;

/// <summary>
/// The image being processed by the pipeline: either YCbCr planes, or one libvips image with animation frames stacked
/// vertically. Each step replaces the image and disposes the previous one. libvips holds its own references to inputs
/// it still needs.
/// </summary>
internal sealed class WorkingImage : IDisposable
{
    private Image? _image;

    // One pixel that has the metadata of the planes.
    private Image? _header;

    // The last result of Materialize.
    private Image? _materialized;

    public WorkingImage(Image image, int frames) => (_image, Frames) = (image, frames);

    public WorkingImage(PlanarImage planes) => (Planes, Frames) = (planes, 1);

    /// <summary>The planes, or null after any step has used <see cref="Image"/>.</summary>
    public PlanarImage? Planes { get; private set; }

    /// <summary>The libvips image. Planes are converted to RGB when it is first used.</summary>
    public Image Image
    {
        get
        {
            LeavePlanes();
            return _image;
        }
    }

    /// <summary>An image with the same channels and metadata, which leaves planes as they are.</summary>
    public Image Header => Planes is null ? Image : _header ??= PlaneConversion.CreatePixel(Planes);

    public int Frames { get; private set; }

    /// <summary>Whether the source image is known to be in sRGB, so that its colors have not been converted.</summary>
    public bool HasSourceColors { get; set; }

    /// <summary>The notices to write, or null if they have not been read or are not wanted.</summary>
    public CopyrightNotices? Notices { get; set; }

    /// <summary>The scale, crop and canvas dimensions, or null before scaling.</summary>
    public ScalePlan? Plan { get; set; }

    /// <summary>Maps coordinates in the oriented source image, before trim and crop, to the current frame.</summary>
    public Matrix3x2 FromSource { get; set; } = Matrix3x2.Identity;

    /// <summary>Like <see cref="FromSource"/>, for coordinates that are fractions of the source image.</summary>
    public Matrix3x2 FromFractions => Matrix3x2.CreateScale(SourceSize.Width, SourceSize.Height) * FromSource;

    /// <summary>The faces in the oriented source image. Empty unless the transform needs them.</summary>
    public IReadOnlyList<FaceBox> Faces { get; set; } = [];

    /// <summary>Whether the image has been downscaled.</summary>
    public bool IsDownscaled => Math.Abs(FromSource.GetDeterminant()) < 1;

    /// <summary>Whether a pixel has another size than in the source image, along either axis.</summary>
    public bool IsScaled => Vector2.Abs(Vector2.TransformNormal(Vector2.One, FromSource)) != Vector2.One;

    /// <summary>The dimensions of the source image after orientation is applied.</summary>
    public (int Width, int Height) SourceSize { get; init; }

    public int Width => Planes?.Width ?? Image.Width;

    public int Height => Planes?.Height ?? (Image.Height / Frames);

    public bool HasAlpha => Planes is null && Image.HasAlpha();

    public void Apply(Func<Image, Image> step)
    {
        var next = step(Image);
        if (ReferenceEquals(next, Image)) return;
        Image.Dispose();
        _image = next;
    }

    /// <summary>Applies a step that returns a copy with other metadata.</summary>
    public void ApplyToHeader(Func<Image, Image> step)
    {
        using var previous = Header;
        if (Planes is null) _image = step(previous);
        else _header = step(previous);
    }

    /// <summary>Replaces the planes with new ones.</summary>
    public void Replace(PlanarImage planes)
    {
        Planes!.Dispose();
        Planes = planes;
    }

    /// <summary>Converts planes to RGB, so that later steps do not round colors to YCbCr.</summary>
    [MemberNotNull(nameof(_image))]
    public void LeavePlanes()
    {
        if (_image is not null) return;
        _image = PlaneConversion.ToImage(Planes!);
        Planes!.Dispose();
        Planes = null;
        // The result gets the metadata of the first image.
        if (_header is not null) Apply(pixels => _header.Insert(pixels, 0, 0, expand: true));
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

    /// <summary>Returns the samples of one frame of an 8-bit image in memory.</summary>
    public byte[] ReadFrame(int index)
    {
        using var region = Region.New(Image);
        return region.Fetch(0, index * Height, Width, Height);
    }

    /// <summary>Removes all frames but those with the given ascending indices.</summary>
    public void KeepFrames(IReadOnlyList<int> indices)
    {
        if (indices.Count == Frames) return;
        Apply(image => Join(image, indices, frame => frame));
        Frames = indices.Count;
    }

    /// <summary>Evaluates the image into memory so that later steps have random access.</summary>
    public void Materialize()
    {
        if (Planes is not null || ReferenceEquals(_image, _materialized)) return;
        Apply(ImageRows.CopyToMemory);
        _materialized = _image;
    }

    public void Dispose()
    {
        Planes?.Dispose();
        _image?.Dispose();
        _header?.Dispose();
    }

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
