using Millrace.Imaging.Routes;
using Millrace.Imaging.Tests.Transforms;
using Millrace.Imaging.Transforms;

namespace Millrace.Imaging.Tests.Routes;

public sealed class ConversionStepsTests
{
    [Fact]
    public void EveryProperty_OfTransform_BelongsToAStep() =>
        Assert.All(typeof(Transform).GetProperties().Where(property => property.CanWrite), property =>
        {
            var values = TransformExamples.All.Select(example => property.GetValue(example.Transform))
                .Except([property.GetValue(Transform.None)]).ToList();
            Assert.NotEmpty(values);
            foreach (var value in values)
            {
                var transform = new Transform();
                property.SetValue(transform, value);

                Assert.True(
                    ConversionSteps.GetActive(transform).Except(ConversionSteps.GetActive(Transform.None)).Any(),
                    $"{property.Name} = {value} activates no step. Add a row to ConversionSteps.");
            }
        });

    [Theory]
    [InlineData("width=50&height=50&fit=contain", true)]
    [InlineData("width=50&height=60&fit=contain", false)]
    [InlineData("width=50&padding=1", false)]
    public void AllHave_WithAPlan_CountsOnlyABorderThatExists(string query, bool expected)
    {
        var transform = TransformParser.Parse(query).Value!.Transform;
        var plan = Geometry.PlanScale(transform, 100, 100);

        Assert.Equal(expected, ConversionSteps.AllHave(StepTraits.SubsamplesEarly, transform, plan));
    }

    [Fact]
    public void KnowsSize_IsMissingOnlyIfTheSizeDependsOnTheContent() =>
        Assert.All(TransformExamples.All, example => Assert.Equal(
            example.Transform is { Trim: null, Pages: 1, FaceCrop: 0 },
            ConversionSteps.AllHave(StepTraits.KnowsSize, example.Transform)));

    [Fact]
    public void Skippable_IsMissingOnlyIfContentIsAddedHiddenOrMoved() =>
        Assert.All(TransformExamples.All, example => Assert.Equal(
            example.Transform is { Watermark: null, Tones: null or { Colorize: null, Gradient: null } }
                and { Blur: 0, BlurFaces: 0, BlurAreas: null, ProgressiveBlur: null, Pixelate: 0 }
                and { Crop: null, FaceCrop: 0, Corners: null, Rotate: 0, Tilt: 0, Flip: Flip.None },
            ConversionSteps.AllHave(StepTraits.Skippable, example.Transform)));

    [Theory]
    [InlineData("width=50&blur=2", 0)]
    [InlineData("max-bytes=5000&format=jpeg&or-format=webp", 1)]
    [InlineData("max-bytes=5000&rotate=10", 2)]
    [InlineData("watermark=upload&watermark2=text:a", 2)]
    public void CountCopies_CountsASharedBufferOnce(string query, int expected) =>
        Assert.Equal(expected, ConversionSteps.CountCopies(TransformParser.Parse(query).Value!.Transform));
}
