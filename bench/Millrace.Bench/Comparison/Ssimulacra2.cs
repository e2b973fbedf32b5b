namespace Millrace.Bench.Comparison;

/// <summary>
/// Computes SSIMULACRA 2.1, the perceptual metric by Jon Sneyers (Cloudinary), with its published constants. A score of
/// 90 is indistinguishable from the reference, 70 is high quality and 50 is medium quality.
/// </summary>
internal static class Ssimulacra2
{
    private const int Scales = 6;
    private const int SideMin = 8;
    private const int Measures = 3;
    private const float Stability = 0.0009f;

    // One row per channel and scale: the weights of the three measures' means, and then of their 4-norms.
    private static readonly double[] Weights =
    [
        0, 0.00073766067, 0, 0, 0.00077934817, 0,
        0, 0.00043711557, 0, 1.1041726, 0.00066284834, 0.00015231633,
        0, 0.0016406437, 0, 1.8422456, 11.441173, 0,
        0.00079891094, 0.00017681644, 0, 1.8787595, 10.94907, 0,
        0.0007289347, 0.96779371, 0, 0.00014003424, 0.9981767, 0.00031949756,
        0.00045509921, 0, 0, 0.0013648766, 0, 0,
        0, 0, 0, 7.4668903, 0, 17.445834,
        0.00062356016, 0, 0, 6.6836781, 0.00037724408, 1.0278899,
        225.20515, 0, 0, 19.213238, 0.0011401525, 0.0012377556,
        176.39318, 0, 0, 24.43301, 0.28520803, 0.00044854369,
        0, 0, 0, 34.779063, 44.835625, 0,
        0, 0, 0, 0, 0, 0,
        0, 0.00086805566, 0, 0, 0, 0,
        0, 0.00053131919, 0, 0.00016533814, 0, 0,
        0, 0, 0, 0.00041791718, 0.0017290828, 0,
        0.0020827006, 0, 0, 8.8269828, 23.192433, 0,
        95.10805, 0.9863978, 0.98343828, 0.0012286405, 171.26673, 0.98078589,
        0, 0, 0, 0.00051300646, 0, 0.00010854058,
    ];

    /// <summary>
    /// Scores an image against a reference of the same size, which needs at least 128 pixels per side.
    /// </summary>
    public static double Score(LinearImage reference, LinearImage image)
    {
        var (sums, scale) = (new List<double[]>[] { [], [], [] }, 0);
        for (; scale < Scales && Math.Min(image.Width, image.Height) >= SideMin; scale++)
        {
            if (scale > 0) (reference, image) = (reference.Half, image.Half);
            var (expected, found) = (reference.Xyb, image.Xyb);
            for (var channel = 0; channel < sums.Length; channel++)
                sums[channel].Add(Compare(expected[channel], found[channel], image.Width));
        }
        var error = 0.9562382616834844 * sums.SelectMany(channel => channel.SelectMany(norms => norms))
            .Zip(Weights, (norm, weight) => norm * weight).Sum();
        error *= 2.326765642916932 + (error * (-0.020884521182843837 + (error * 6.248496625763138e-05)));
        return error > 0 ? 100 - (10 * Math.Pow(error, 0.6276336467831387)) : 100;
    }

    // The measures are the structural error, added edges (ringing and blocks) and lost edges (blur).
    private static double[] Compare(float[] expected, float[] found, int width)
    {
        var (meanExpected, meanFound) = (Blur.Apply(expected, width), Blur.Apply(found, width));
        var (squares, products) = (new float[found.Length], new float[found.Length]);
        for (var i = 0; i < found.Length; i++)
            (squares[i], products[i]) = ((expected[i] * expected[i]) + (found[i] * found[i]), expected[i] * found[i]);
        (squares, products) = (Blur.Apply(squares, width), Blur.Apply(products, width));
        var norms = new double[2 * Measures];
        for (var i = 0; i < found.Length; i++)
        {
            var (a, b) = (meanExpected[i], meanFound[i]);
            var structure = ((2 * (products[i] - (a * b))) + Stability) / (squares[i] - (a * a) - (b * b) + Stability);
            Add(norms, 0, 1 - ((1 - ((a - b) * (a - b))) * structure));
            var edge = ((1 + Math.Abs(found[i] - b)) / (1 + Math.Abs(expected[i] - a))) - 1;
            Add(norms, edge > 0 ? 1 : 2, Math.Abs(edge));
        }
        return [.. norms.Select((sum, i) => Math.Pow(sum / found.Length, i < Measures ? 1 : 0.25))];
    }

    private static void Add(double[] norms, int measure, double error)
    {
        if (error <= 0) return;
        norms[measure] += error;
        norms[Measures + measure] += error * error * error * error;
    }
}
