using System.Drawing;
using System.Numerics;
using Millrace.Imaging.Faces;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Operations;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Faces;

/// <summary>Finds upright faces. The network sees faces from about 12 pixels, so it runs at several scales.</summary>
internal static class FaceDetector
{
    private const int FacesMax = 1_000;
    private const int CellSide = 4;

    // The share of the smaller box that must be covered for two boxes to be the same face.
    private const float OverlapMin = 0.5f;

    /// <summary>Returns the faces in fractions of the preview's source image, most confident first.</summary>
    /// <param name="preview">The image at the largest of the scales, or smaller if the source is smaller.</param>
    public static List<FaceBox> Detect(WorkingImage preview, DetectionEffort effort)
    {
        preview.Apply(Colors.ToRgb);
        preview.Apply(image => image.HasAlpha() ? image.Flatten(background: [byte.MaxValue]) : image);
        preview.Materialize();
        Matrix3x2.Invert(preview.FromFractions, out var toSource);
        var toFractions = Matrix3x2.CreateScale(preview.Width, preview.Height) * toSource;
        var longSide = Math.Max(preview.Width, preview.Height);
        // Enlarging more than twice reveals no more faces.
        return Merge(
            from side in effort.Sides
            where side == effort.Sides[0] || side <= 2 * longSide
            from face in Merge(Scan(preview.Image, (double)side / longSide, effort.ConfidenceMin))
            select ToFace(face.GetBounds(toFractions), face.Confidence));
    }

    /// <summary>Replaces each group of overlapping boxes with their weighted average.</summary>
    public static List<FaceBox> Merge(IEnumerable<FaceBox> boxes)
    {
        var (left, faces) = (boxes.OrderByDescending(box => box.Confidence).ToList(), new List<FaceBox>());
        while (left is [var best, ..] && faces.Count < FacesMax)
        {
            var same = left.ToLookup(box => box == best || Overlaps(box, best));
            var (sum, weight) = (Vector4.Zero, 0f);
            foreach (var box in same[true].Where(box => box.Width < 2 * best.Width && best.Width < 2 * box.Width))
            {
                sum += new Vector4(box.Left, box.Top, box.Width, box.Height) * box.Confidence;
                weight += box.Confidence;
            }
            var mean = sum / weight;
            if (weight > 0) faces.Add(ToFace(new RectangleF(mean), best.Confidence));
            left = [.. same[false]];
        }
        return faces;
    }

    // Returns a box in fractions of the image for each cell that the network considers a face.
    private static unsafe List<FaceBox> Scan(Image image, double scale, double confidenceMin)
    {
        var (width, height) = (Scale(image.Width), Scale(image.Height));
        var (boxes, scores) = FaceNetwork.Instance.Run(ToTensor(image, width, height));
        using (boxes)
        using (scores)
        {
            var (found, scoreMin) = (new List<FaceBox>(), Math.Log(confidenceMin / (1 - confidenceMin)));
            for (var cell = 0; cell < scores.Width * scores.Height; cell++)
            {
                // The score is a logit. The box is an offset from the center of the cell, and a size.
                var (score, (y, x)) = (*scores.At(cell, 0), Math.DivRem(cell, scores.Width));
                var box = Vector4.Load(boxes.At(cell, 0));
                if (score < scoreMin) continue;
                found.Add(new(
                    (((x + 0.5f) * CellSide) + box.X - (box.Z / 2)) / width,
                    (((y + 0.5f) * CellSide) + box.Y - (box.W / 2)) / height, box.Z / width, box.W / height,
                    (float)Math.Round(1 / (1 + Math.Exp(-score)), 4)));
            }
            return found;
        }

        int Scale(int side) => Math.Max(1, (int)Math.Round(side * scale));
    }

    // The area to the right of the image and below it is gray.
    private static unsafe Tensor ToTensor(Image image, int width, int height)
    {
        using var scaled = new WorkingImage(image.Copy(), frames: 1);
        scaled.Apply(whole => Resampling.Resize(whole, width, height, Interpolation.Cubic));
        var pixels = scaled.Image.WriteToMemory<byte>();
        var tensor = new Tensor(RoundUp(width), RoundUp(height), channels: 3);
        tensor.Vectors.Clear();
        for (int y = 0, at = 0; y < height; y++)
        {
            for (var x = 0; x < width; x++, at += 3)
            {
                var color = new Vector4(pixels[at], pixels[at + 1], pixels[at + 2], 0);
                ((color / 127.5f) - Vector4.One).Store(tensor.At(x, y));
            }
        }
        return tensor;

        static int RoundUp(int side) => (side + FaceNetwork.SideStep - 1) / FaceNetwork.SideStep * FaceNetwork.SideStep;
    }

    private static FaceBox ToFace(RectangleF area, float confidence)
    {
        area.Intersect(new(0, 0, 1, 1));
        return new(area.X, area.Y, area.Width, area.Height, confidence);
    }

    private static bool Overlaps(FaceBox first, FaceBox second)
    {
        var shared = RectangleF.Intersect(
            new(first.Left, first.Top, first.Width, first.Height),
            new(second.Left, second.Top, second.Width, second.Height));
        return shared.Width * shared.Height
            > OverlapMin * Math.Min(first.Width * first.Height, second.Width * second.Height);
    }
}

/// <summary>How thoroughly an image is searched.</summary>
/// <param name="Sides">The scales, as ascending lengths of the long side in pixels.</param>
internal sealed record DetectionEffort(IReadOnlyList<int> Sides, double ConfidenceMin)
{
    /// <summary>Finds the faces that could be the subject of a crop.</summary>
    public static DetectionEffort Subjects { get; } = new([160, 384], 0.4);

    /// <summary>Also finds faces in the background, and prefers a false face to a missed one.</summary>
    public static DetectionEffort Everyone { get; } = new([160, 384, 1024], 0.3);
}
