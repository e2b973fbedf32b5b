using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Millrace.Configuration;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Config;

public sealed class DurationTests
{
    private const double Hour = 3_600;
    private const double Day = 24 * Hour;

    [Theory]
    [Trait("Suite", "quick")]
    [InlineData("23:59:59", Day - 1)]
    [InlineData("1.00:00:00", Day)]
    [InlineData("0", 0)]
    [InlineData("250ms", 0.25)]
    [InlineData("30s", 30)]
    [InlineData("90m", 1.5 * Hour)]
    [InlineData("1h30m", 1.5 * Hour)]
    [InlineData("1.5h", 1.5 * Hour)]
    [InlineData("24h", Day)]
    [InlineData("7d", 7 * Day)]
    public void AddSettings_ReadsDurationsAtAnyDepth(string text, double seconds)
    {
        var options = Bind(text);

        Assert.Equal(seconds, options.Ttl?.TotalSeconds);
        Assert.Equal(seconds, options.Items[0].Ttl?.TotalSeconds);
        Assert.Equal(seconds, options.Keep.TotalSeconds);
        Assert.Equal(text, options.Name);
    }

    [Theory]
    [Trait("Suite", "quick")]
    [InlineData("3600")]
    [InlineData(" 7 ")]
    [InlineData("-1")]
    [InlineData("1M")]
    [InlineData("1h30")]
    [InlineData("h")]
    [InlineData("24:60:00")]
    [InlineData("99999999999999999999999999999999d")]
    [InlineData("99999999999999999999:00:00")]
    public void AddSettings_WithAnInvalidDuration_Throws(string text) =>
        Assert.Throws<InvalidOperationException>(() => Bind(text));

    [Fact]
    [Trait("Suite", "quick")]
    public void AddSettings_WithNull_KeepsTheDefault() => Assert.Equal(new SampleOptions().Keep, Bind(null).Keep);

    [Theory]
    [Trait("Suite", "quick")]
    [InlineData("24:00:00", Day)]
    [InlineData("168:00:00", 7 * Day)]
    [InlineData("36:30:00", 36.5 * Hour)]
    public void Parse_WithMoreThan23Hours_RejectsOnlyRetentionPeriods(string text, double seconds)
    {
        Assert.Equal(seconds, Durations.Parse("Sample:Ttl", text)?.TotalSeconds);
        Assert.Throws<InvalidOperationException>(() => Bind(text));
    }

    [Fact]
    public async Task Check_RejectsAmbiguousDurationsAndShowsBothReadings()
    {
        using var data = new TemporaryDirectory();
        var file = data.Write("settings.json", """
            { "Pictures": { "Ttl": 3600, "FallbackTtl": 0, "Cache": { "StaleOnError": "48:00:00", "SourceTtl": 5 } },
              "Edge:Jobs": { "KeepDefault": "24:00:00", "UploadKeep": "12:00:00", "RecordKeep": "7d" },
              "Archive:Store:S3:ConnectTimeout": "30s" }
            """u8.ToArray());

        var (exitCode, _, errors) = await MillraceProcess.RunAsync(
            ["config", "check", "--settings", file], null, ("Pictures__Cache__SourceTtl", "90m"));

        Assert.NotEqual(0, exitCode);
        Assert.Collection(
            errors.TrimEnd().Split('\n').Where(line => line.Contains(file, StringComparison.Ordinal)),
            line => Assert.Matches("Edge:Jobs:KeepDefault.*24h.*24d", line),
            line => Assert.Matches("Pictures:Ttl.*3600s.*3600d", line));
    }

    private static SampleOptions Bind(string? text)
    {
        string[] keys = ["Sample:Ttl", "sample:items:0:ttl", "SAMPLE:KEEP", "Sample:Name"];
        var configuration = new ConfigurationBuilder()
            .AddInMemoryCollection(keys.ToDictionary(key => key, string? (_) => text)).Build();
        using var provider = new ServiceCollection().AddSingleton<IConfiguration>(configuration)
            .AddSettings<SampleOptions>().BuildServiceProvider();
        return provider.GetRequiredService<IOptions<SampleOptions>>().Value;
    }

    private sealed record SampleOptions
    {
        public const string Section = "Sample";

        public TimeSpan? Ttl { get; init; }

        public TimeSpan Keep { get; init; } = TimeSpan.FromDays(30);

        public string Name { get; init; } = "";

        public IReadOnlyList<SampleOptions> Items { get; init; } = [];
    }
}
