namespace Millrace.Tidy.Tests;

public sealed class SettingsReferenceTests
{
    private const string Marker = "<!-- ./dev settings: Some:Thing -->\n";

    [Fact]
    public void Document_Always_SaysWhatTheOptionsSay()
    {
        const string Page = "docs/settings.md";
        var product = Repository.Code.Where(file => file.Path.StartsWith("src/", StringComparison.Ordinal));

        var generated = new SettingsReference([.. product]).Rewrite(Repository.Read(Page).Text);

        if (Environment.GetEnvironmentVariable("WRITE_SETTINGS") == "1")
            File.WriteAllText(Path.Combine(Repository.Root, Page), generated);
        Assert.True(generated == Repository.Read(Page).Text, $"{Page} is out of date: run ./dev settings.");
    }

    [Fact]
    public void Rewrite_AnOldTable_ReplacesItAndKeepsTheText()
    {
        var reference = Of("""
            record ThingOptions
            {
                public const string Section = "Some:Thing";
                /// <summary>
                /// One of <c>a|b</c>,
                /// for <see cref="Hosts"/>.
                /// </summary>
                [Required] public string Kind { get; init; }
                /// <summary>All.</summary>
                public IReadOnlyList<Host> Hosts { get; init; }
                public int Derived => 1;
                internal int Hidden { get; init; }
            }
            record Host
            {
                /// <summary>Required.</summary>
                public int Port { get; init; }
            }
            """);

        Assert.Equal(
            $"""
            Before.
            {Marker}
            | setting | meaning, range and default |
            |---|---|
            | `Some:Thing:Kind` | One of `a\|b`, for `Hosts`. |
            | `Some:Thing:Hosts:0`, … | All. |
            | `Some:Thing:Hosts:0:Port` | Required. |

            After.
            """,
            reference.Rewrite($"Before.\n{Marker}\n| old |\n\nAfter."));
    }

    [Fact]
    public void Rewrite_ASettingWithoutSummary_NamesIt()
    {
        var reference = Of(
            """record ThingOptions { const string Section = "Some:Thing"; public int Max { get; init; } }""");

        var thrown = Assert.Throws<InvalidDataException>(() => reference.Rewrite(Marker));

        Assert.Contains("Some:Thing:Max", thrown.Message, StringComparison.Ordinal);
    }

    private static SettingsReference Of(string code) => new([Planted.Code(code)]);
}
