using Millrace.Imaging.Transforms;
using Millrace.WebConsole.Playground;

namespace Millrace.WebConsole.Tests.Tenants;

public sealed class PlaygroundLogicTests
{
    [Fact]
    public void Groups_ContainEveryParameterOfTheCatalogueOnce() => Assert.Equal(
        TransformParameters.All.Select(parameter => parameter.Name).Order(StringComparer.Ordinal),
        ParameterGroup.Advanced.Append(ParameterGroup.Basic).SelectMany(group => group.Names)
            .Order(StringComparer.Ordinal));

    [Fact]
    public void With_AValueWithReservedCharacters_IsReadBackByTheParser()
    {
        const string Text = "text:a+b=100% #ä";

        var query = new TransformQuery("width=5").With("watermark", Text);

        Assert.Equal(Text, query.Get("watermark"));
        Assert.Equal(Text, TransformParser.Parse(query.ToEscapedText()).Value!.Transform.Watermark!.Source);
    }

    [Fact]
    public void WithFormat_RemovesOnlyTheParametersThatTheFormatRejects() => Assert.Equal(
        "width=5&format=png", new TransformQuery("width=5&format=jpeg&quality=70&trellis=true").WithFormat("png").Text);

    [Fact]
    public void WithFormat_WhenAnotherParameterIsInvalid_KeepsIt() =>
        Assert.Equal("fit=cover&format=png", new TransformQuery("fit=cover").WithFormat("png").Text);

    [Theory]
    [InlineData("watermark", "© Anna", "text:© Anna")]
    [InlineData("watermark", "text:Anna & Söhne", "text:Anna & Söhne")]
    [InlineData("watermark", "<b>A</b> &amp; B", "text:<b>A</b> &amp; B")]
    [InlineData("watermark", "I <3 you", "text:I &#60;3 you")]
    [InlineData("dpr", "1,5", "1.5")]
    [InlineData("crop", "1,2,30,40", "1,2,30,40")]
    [InlineData("width", "1,000", "1,000")]
    public void WithTyped_ReadsWhatTheUserMeans(string name, string typed, string expected) =>
        Assert.Equal(expected, new TransformQuery("height=9").WithTyped(name, typed).Get(name));

    [Theory]
    [InlineData("width=400", new[] { 200, 400, 800 })]
    [InlineData("", new[] { 1000, 2000 })]
    [InlineData("width=600&height=100", new[] { 100, 200, 400 })]
    [InlineData("width=600&height=600&fit=cover", new[] { 300, 600 })]
    public void SrcSet_DescribesTheWidthsOfTheResults(string query, int[] widths) => Assert.Equal(
        widths,
        SrcSet.GetVariants(TransformParser.Parse(query).Value!.Transform, 2000, 1000).Select(each => each.Width));

    [Theory]
    [InlineData(
        "width=800&watermark=text:Sale&watermark-gravity=south-east&watermark-margin=20&watermark-shadow=2",
        "width=400&watermark=text:<span size='8192'>Sale</span>&watermark-gravity=south-east&watermark-margin=10"
        + "&watermark-shadow=1")]
    [InlineData(
        "width=800&watermark=text:<span size='57344' letter_spacing='2048'>Sale</span>&watermark-wrap=600",
        "width=400&watermark=text:<span size='8192'><span size='28672' letter_spacing='1024'>Sale</span></span>"
        + "&watermark-wrap=300")]
    [InlineData(
        "width=800&watermark=text:Sale&watermark-size=200,0&watermark-tiles=40,10%25",
        "width=400&watermark=text:Sale&watermark-size=100,0&watermark-tiles=20,10%25")]
    [InlineData(
        "width=800&watermark=text:Sale&watermark-scale=50", "width=400&watermark=text:Sale&watermark-scale=50")]
    [InlineData("width=800&padding=40&blur=8&pixelate=20", "width=400&padding=20&blur=4&pixelate=10")]
    public void SrcSet_ScalesTheLengthsWithTheImage(string full, string half) => Assert.Equal(
        TransformParser.Parse(half).Value!.Transform.ToString(),
        SrcSet.GetVariants(TransformParser.Parse(full).Value!.Transform, 2000, 1000).First().Transform.ToString());

    [Fact]
    public void SrcSet_WithASmallSource_ScalesTheTextByTheActualWidth()
    {
        var transform = TransformParser.Parse("width=800&watermark=text:Sale").Value!.Transform;

        var largest = SrcSet.GetVariants(transform, 1000, 500).Last();

        Assert.Equal(1000, largest.Width);
        Assert.Equal("text:<span size='20480'>Sale</span>", largest.Transform.Watermark!.Source);
    }

    [Fact]
    public void SrcSet_WithATextThatCannotBeScaled_OffersOneWidth()
    {
        var transform = TransformParser.Parse("width=800&watermark=text:" + new string('a', 300)).Value!.Transform;

        Assert.Equal(800, Assert.Single(SrcSet.GetVariants(transform, 2000, 1000)).Width);
    }

    [Fact]
    public void Curl_QuotesTheFileNameForTheShell() => Assert.Contains(
        @"'@it'\''s $(x).jpg'", new Snippets("http://host", null).Curl("it's $(x).jpg", new("width=5")));
}
