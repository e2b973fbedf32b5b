using System.Text.Json;
using System.Text.RegularExpressions;

namespace Millrace.Tidy.Tests;

/// <summary>Checks the deployment files as text. <c>./dev deployments</c> runs them.</summary>
public sealed partial class DeploymentTests
{
    private static readonly TextFile Dockerfile = Repository.Read("packaging/container/Dockerfile");
    private static readonly TextFile Compose = Repository.Read("packaging/container/region.yaml");

    public static TheoryData<string> Roles => ["edge", "worker", "webhooks", "manage", "bill"];

    [Fact]
    public void Dockerfile_DefaultTarget_ServesWithoutOverridingTheBindVariable()
    {
        var command = Dockerfile.Lines.Last(line => line.StartsWith("CMD ", StringComparison.Ordinal));

        Assert.StartsWith("CMD [\"serve\"", command, StringComparison.Ordinal);
        Assert.DoesNotContain("--urls", command, StringComparison.Ordinal);
    }

    [Fact]
    public void Regions_NameTheLedgerTable()
    {
        using var settings = JsonDocument.Parse(Repository.Read("packaging/kubernetes/base/settings.json").Text);

        // An endpoint alone does not enable the ledger.
        Assert.True(settings.RootElement.GetProperty("Ledger").GetProperty("Dynamo").TryGetProperty("Table", out _));
        Assert.Contains("Ledger__Dynamo__Table: ", Compose.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Compose_ConfiguresRabbitLikeThePackages()
    {
        var policy = PolicyCommand().Match(Repository.Read("packaging/region/steps.sh").Text);

        Assert.True(policy.Success);
        Assert.Contains(policy.Value, Compose.Text, StringComparison.Ordinal);
        Assert.Contains("./packaging/region/rabbitmq.conf:", Compose.Text, StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Roles))]
    public void Manifest_NamesARegistry(string role) =>
        Assert.Matches(@"image: (localhost|[\w-]+\.[\w.-]+)/", ReadManifest(role));

    [Theory]
    [MemberData(nameof(Roles))]
    public void Manifest_LeavesRoomForInjectedTokens(string role) =>
        Assert.DoesNotMatch(@"mountPath: (/var)?/run/secrets/?\s", ReadManifest(role));

    [Theory]
    [InlineData("edge")]
    [InlineData("manage")]
    public void NetworkPolicy_OpensTheMetricsPortToEveryPod(string role)
    {
        var port = MetricsPort().Match(ReadManifest(role)).Groups[1].Value;

        Assert.Matches($@"port: {port} }}.*\n(?!\s+from:)", ReadManifest("network"));
    }

    [Fact]
    public void BundledLibraries_AreReviewedForThePackageVersions()
    {
        using var bundles = JsonDocument.Parse(Repository.Read("packaging/notices/bundled.json").Text);
        var packages = PackageVersion().Matches(Repository.Read("Directory.Packages.props").Text);

        var versions = (
            from bundle in bundles.RootElement.EnumerateObject()
            from package in packages
            where package.Groups[1].Value.StartsWith(bundle.Name, StringComparison.Ordinal)
            select (Used: package.Groups[2].Value, Reviewed: bundle.Value.GetProperty("reviewed").GetString()))
            .ToList();

        Assert.NotEmpty(versions);
        Assert.All(versions, version => Assert.Equal(version.Used, version.Reviewed));
    }

    private static string ReadManifest(string name) => Repository.Read($"packaging/kubernetes/base/{name}.yaml").Text;

    [GeneratedRegex("set_policy .*}'")]
    private static partial Regex PolicyCommand();

    [GeneratedRegex("""prometheus.io/port: "(\d+)["]""")]
    private static partial Regex MetricsPort();

    [GeneratedRegex("Include=\"([^\"]+)\" Version=\"([^\"]+)\"")]
    private static partial Regex PackageVersion();
}
