using System.CommandLine;
using Millrace.Admin;
using Millrace.Convert;
using Millrace.Help;
using Millrace.Hosting;
using Millrace.Imaging.Transforms;
using Millrace.TenantSettings;

namespace Millrace.Reference.Tests.CommandLine;

/// <summary>Tests how command lines are interpreted, without starting a process.</summary>
public sealed class CommandParsingTests
{
    [Theory]
    [InlineData("--grayscale in out", "--grayscale", "true")]
    [InlineData("in --grayscale out", "--grayscale", "true")]
    [InlineData("in out --grayscale --width 5", "--grayscale", "true")]
    [InlineData("--grayscale true in out", "--grayscale", "true")]
    [InlineData("--grayscale 0 in out", "--grayscale", "0")]
    [InlineData("in out --grayscale=false", "--grayscale", "false")]
    [InlineData("in out --grayscale no", "--grayscale", "no")]
    [InlineData("--palette auto in out", "--palette", "auto")]
    [InlineData("--trim 20 in out", "--trim", "20")]
    [InlineData("--trim in out", "--trim", "true")]
    public void ConvertFlag_ConsumesAValueButNotAFileName(string line, string option, string value)
    {
        var parsed = Parse("convert " + line);

        Assert.Empty(parsed.Errors);
        Assert.Equal(
            ("in", "out", value),
            (parsed.GetValue<string>("input"), parsed.GetValue<string>("output"), parsed.GetValue<string>(option)));
    }

    [Fact]
    public void ConvertFlags_IncludeEveryParameterThatAcceptsTrue() => Assert.Equal(
        TransformParameters.All.Where(each => each.Allowed.Split(' ', ',').Contains("true")),
        TransformParameters.All.Where(ConvertFlags.IsFlag));

    [Theory]
    [InlineData("width=320", "a.jpg")]
    [InlineData("width=320,640,320", "a-320.jpg a-640.jpg")]
    [InlineData("height=10,20", "a-x10.jpg a-x20.jpg")]
    [InlineData("width=1,2&height=3,4", "a-1x3.jpg a-2x4.jpg")]
    [InlineData("width=1,2&height=3", "a-1x3.jpg a-2x3.jpg")]
    [InlineData("width=9&dpr=1,1.5", "a@1x.jpg a@1.5x.jpg")]
    [InlineData("width=1,2&dpr=1,2", "a-1@1x.jpg a-1@2x.jpg a-2@1x.jpg a-2@2x.jpg")]
    public void Sizes_GetDistinctNames(string query, string names) =>
        Assert.Equal(names.Split(' '), ParseSizes(query).Select(size => size.GetPath("a.jpg")));

    [Theory]
    [InlineData("width=1,2,3&height=1,2")]
    [InlineData("width=1,")]
    [InlineData("width=1,x")]
    [InlineData("width=1,2,3,4,5,6,7,8,9&dpr=1,2,3,4,5,6,7,8")]
    public void Sizes_WithAnInvalidList_AreRejected(string query) =>
        Assert.Throws<UsageException>(() => ParseSizes(query));

    [Theory]
    [InlineData("convert --widht 5 in out", "--width")]
    [InlineData("convert in --grayscal", "--grayscale")]
    [InlineData("keys list Acme --jsn", "--json")]
    [InlineData("tenant list", "tenants")]
    [InlineData("keys revok Acme web", "revoke")]
    [InlineData("keys list", "<tenant>")]
    public void Mistake_GetsOneErrorThatNamesTheFix(string line, string fix) =>
        Assert.Contains(fix, Assert.Single(UsageErrors.Find(Parse(line))), StringComparison.Ordinal);

    [Theory]
    [InlineData("convert -- --in out")]
    [InlineData("keys create Acme --name=--odd")]
    [InlineData("convert --help")]
    [InlineData("keys list Acme --limit 5")]
    [InlineData("plans list --limit 5")]
    [InlineData("tenants --data data list")]
    public void ValidCommandLine_HasNoErrors(string line)
    {
        Assert.Empty(Parse(line).Errors);
        Assert.Empty(UsageErrors.Find(Parse(line)));
    }

    [Fact]
    public void AdminPath_EscapesValuesAndOmitsMissingOptions()
    {
        var (name, given, missing) = (new Argument<string>("name"), new Option<string>("-a"), new Option<int?>("-b"));
        var command = new Command("test") { name, given, missing };
        FormattableString path = $"items/{name}?b={missing}&a={given}";

        Assert.Equal("items/a%20b%2F%3F?a=%26%20", AdminPath.Format(path, command.Parse(["a b/?", "-a", "& "])));
        Assert.Equal("items/x", AdminPath.Format(path, command.Parse(["x"])));
        Assert.All(["", ".", ".."], text => Assert.Throws<UsageException>(
            () => AdminPath.Format(path, command.Parse([text]))));
    }

    [Theory]
    [InlineData("https://Example.com:443/", "example.com", "https://example.com")]
    [InlineData("http://*.example.com:8080", ".example.com", "http://*.example.com:8080")]
    [InlineData("https://b\u00fccher.example", "xn--bcher-kva.example", "https://xn--bcher-kva.example")]
    public void SourceOrigin_IsNormalized(string text, string host, string normalized)
    {
        var source = SourceOrigin.Parse(text);

        Assert.Equal((host, normalized), ((string?)source["host"], SourceOrigin.Format(source)));
    }

    // Dropping the path would allow more than the operator intended.
    [Theory]
    [InlineData("https://example.com/public/")]
    [InlineData("example.com")]
    [InlineData("s3://bucket")]
    public void SourceOrigin_ThatIsNotAnOrigin_IsRejected(string text) =>
        Assert.Throws<UsageException>(() => SourceOrigin.Parse(text));

    private static ParseResult Parse(string line) => MillraceCommand.Parse(line.Split(' '));

    private static IReadOnlyList<OutputSize> ParseSizes(string query) => OutputSize.Parse(new()
    {
        Input = "a.jpg",
        Query = [.. query.Split('&').Select(pair => KeyValuePair.Create(pair.Split('=')[0], pair.Split('=')[1]))],
    });
}
