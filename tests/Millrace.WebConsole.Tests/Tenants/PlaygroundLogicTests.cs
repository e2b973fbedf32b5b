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
    [InlineData("width=400", new[] { 200, 400, 800 })]
    [InlineData("", new[] { 1000, 2000 })]
    [InlineData("width=600&height=100", new[] { 100, 200, 400 })]
    [InlineData("width=600&height=600&fit=cover", new[] { 300, 600 })]
    public void SrcSet_DescribesTheWidthsOfTheResults(string query, int[] widths) => Assert.Equal(
        widths,
        SrcSet.GetVariants(TransformParser.Parse(query).Value!.Transform, 2000, 1000).Select(each => each.Width));

    [Fact]
    public void Curl_QuotesTheFileNameForTheShell() => Assert.Contains(
        @"'@it'\''s $(x).jpg'", new Snippets("http://host", null).Curl("it's $(x).jpg", new("width=5")));
}
