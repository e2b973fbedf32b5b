using Millrace.Imaging.Transforms;

namespace Millrace.Imaging.Tests.Transforms;

/// <summary>Fails when a transform property is not fully connected to the parameter catalogue.</summary>
public sealed class TransformCompletenessTests
{
    [Fact]
    public void Properties_OfTransform_AreEachSetByAParameter() => AssertAllSet(Transform.None, t => t);

    [Fact]
    public void Properties_OfTones_AreEachSetByAParameter() => AssertAllSet(Tones.None, t => t.Tones);

    [Fact]
    public void Properties_OfJpegDetails_AreEachSetByAParameter() => AssertAllSet(JpegDetails.None, t => t.Jpeg);

    [Fact]
    public void Properties_OfWatermark_AreEachSetByAParameter() => AssertAllSet(new Watermark(""), t => t.Watermark);

    [Fact]
    public void CanonicalText_ForEveryExample_ParsesToTheSameTransform() => Assert.All(TransformExamples.All, example =>
        Assert.True(
            TransformParser.Parse(example.Transform.ToString()).Value?.Transform == example.Transform,
            $"'{example.Query}' has the canonical text '{example.Transform}', which parses to a different transform."));

    private static void AssertAllSet<T>(T defaults, Func<Transform, T?> select)
        where T : class
    {
        var examples = TransformExamples.All.Select(example => select(example.Transform)).OfType<T>().ToList();

        var unset = typeof(T).GetProperties()
            .Where(property => property.CanWrite)
            .Where(property => examples.All(example => Equals(property.GetValue(example), property.GetValue(defaults))))
            .Select(property => property.Name)
            .ToList();

        Assert.True(
            unset.Count == 0,
            $"No parameter sets {string.Join(", ", unset)}. Add a parameter with a non-default example to "
            + "TransformParameters. If the parameter requires other parameters, add a context to TransformExamples.");
    }
}
