using Millrace.Imaging.Transforms;

namespace Millrace.Imaging.Tests.Transforms;

public sealed class TransformParametersTests
{
    /// <summary>Parameters that some other parameters require in order to have an effect.</summary>
    private const string Prerequisites = "width=10&height=10&watermark=text:a&watermark-gravity=south-east&fit=cover"
        + "&crop=5,5&extend=true&trim=10";

    [Fact]
    public void All_HaveUniqueNamesAndCanBeFound()
    {
        Assert.Equal(TransformParameters.All.Count, TransformParameters.All.DistinctBy(p => p.Name).Count());
        Assert.All(TransformParameters.All, p => Assert.Same(p, TransformParameters.Find(p.Name)));
        Assert.Null(TransformParameters.Find("Width"));
    }

    [Fact]
    public void All_AreCoveredByGenerator() =>
        Assert.Equal(TransformParameters.All.Select(p => p.Name).Order(), TransformGen.Names.Order());

    [Fact]
    public void All_HaveDocumentation() => Assert.All(TransformParameters.All, p =>
    {
        Assert.Matches("^[a-z]+(-[a-z]+)*$", p.Name);
        Assert.EndsWith(".", p.Description, StringComparison.Ordinal);
        Assert.NotEmpty(p.Allowed);
        Assert.NotEmpty(p.Default);
    });

    [Fact]
    public void Example_WithPrerequisites_IsAccepted() => Assert.All(TransformParameters.All, p =>
    {
        var prerequisites = p.Name is "face-zoom" or "face-position"
            ? "width=10&height=10&fit=cover&gravity=face"
            : Prerequisites;
        var company = prerequisites.Split('&').Where(part => !part.StartsWith(p.Name + "=", StringComparison.Ordinal));

        var query = string.Join('&', [.. company, $"{p.Name}={Uri.EscapeDataString(p.Example)}"]);
        var parsing = TransformParser.Parse(query);

        Assert.Null(parsing.Error);
    });

    [Fact]
    public void Choices_AreAllAccepted() => Assert.All(TransformParameters.All, p =>
        Assert.All(p.Choices, choice => Assert.NotNull(p.Read(TransformDraft.Empty, choice))));
}
