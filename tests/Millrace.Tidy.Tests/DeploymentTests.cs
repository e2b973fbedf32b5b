using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Millrace.Tidy.Tests;

/// <summary>Checks the deployment files as text. <c>./dev deployments</c> runs them.</summary>
public sealed partial class DeploymentTests
{
    private static readonly TextFile Dockerfile = Repository.Read("packaging/container/Dockerfile");
    private static readonly TextFile Compose = Repository.Read("packaging/container/region.yaml");
    private static readonly TextFile Manifests = Repository.Read("packaging/kubernetes/base/region.yaml");

    [Fact]
    public void Dockerfile_DefaultTarget_ServesWithoutOverridingTheBindVariable()
    {
        var command = Dockerfile.Lines.Last(line => line.StartsWith("CMD ", StringComparison.Ordinal));

        Assert.StartsWith("CMD [\"serve\"", command, StringComparison.Ordinal);
        Assert.DoesNotContain("--urls", command, StringComparison.Ordinal);
    }

    [Fact]
    public void Compose_ConfiguresRabbitLikeThePackages()
    {
        var policy = PolicyCommand().Match(Repository.Read("packaging/region/steps.sh").Text);

        Assert.True(policy.Success);
        Assert.Contains(policy.Value, Compose.Text, StringComparison.Ordinal);
        Assert.Contains("./packaging/region/rabbitmq.conf:", Compose.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Compose_HasOnlyPasswordsThatTheManualGenerates()
    {
        var manual = Repository.Read("docs/operate/compose-and-kubernetes.md").Lines
            .Single(line => line.EndsWith(">secrets/passwords", StringComparison.Ordinal));
        var required = Regex.Matches(Compose.Text, @"\$\{(\w+):\?").Select(match => match.Groups[1].Value).ToList();

        Assert.DoesNotMatch(FixedPassword(), Compose.Text);
        Assert.NotEmpty(required);
        Assert.All(required, name => Assert.Contains(name, manual, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("RABBITMQ_DEFAULT_PASS: ${RABBIT_PASSWORD:-millrace}")]
    [InlineData("{ AWS_ACCESS_KEY_ID: millrace, AWS_SECRET_ACCESS_KEY: millrace-store }")]
    [InlineData("- &rabbit-cookie ${RABBIT_COOKIE:-a-cookie}")]
    public void FixedPassword_IsRecognized(string line) => Assert.Matches(FixedPassword(), line);

    [Theory]
    [InlineData("packaging/container/region.yaml")]
    [InlineData("packaging/helm/millrace/values.yaml")]
    [InlineData("packaging/kubernetes/base/settings.json")]
    public void ForwardingHeaders_AreNotTrustedFromAllPrivateAddresses(string path) =>
        Assert.DoesNotMatch(@"10\.0\.0\.0/8|172\.16\.0\.0/12|192\.168\.0\.0/16|fc00::/7", Repository.Read(path).Text);

    // These are the first major versions that run on Node 24. GitHub's runners no longer have Node 20.
    [Theory]
    [InlineData("ci")]
    [InlineData("checks")]
    [InlineData("release")]
    [InlineData("audit")]
    public void Workflows_UseActionsForNode24(string workflow)
    {
        Dictionary<string, int> oldest = new()
        {
            ["actions/checkout"] = 5,
            ["actions/setup-dotnet"] = 5,
            ["actions/setup-node"] = 5,
            ["actions/upload-artifact"] = 6,
            ["actions/download-artifact"] = 7,
            ["mamba-org/setup-micromamba"] = 3,
        };

        var actions = Regex.Matches(Repository.Read($".github/workflows/{workflow}.yml").Text, @"uses: (\S+)@v(\d+)");

        Assert.NotEmpty(actions);
        Assert.All(actions, action => Assert.InRange(
            int.Parse(action.Groups[2].Value, CultureInfo.InvariantCulture), oldest[action.Groups[1].Value], 99));
    }

    [Fact]
    public void Manifests_NameARegistry() =>
        Assert.DoesNotMatch(@"image: (?!(localhost|[\w-]+\.[\w.-]+)/)", Manifests.Text);

    [Fact]
    public void Manifests_LeaveRoomForInjectedTokens() =>
        Assert.DoesNotMatch(@"mountPath: (/var)?/run/secrets/?\s", Manifests.Text);

    [Fact]
    public void LoadBalancers_ProbeOnlyTheServersOwnState()
    {
        const string path = "/health/ready?scope=local";

        Assert.Contains($"\t\thealth_uri {path}", Repository.Read("packaging/proxy/Caddyfile").Lines);
        Assert.Contains($"\"{path}\", port: 8080", Manifests.Text, StringComparison.Ordinal);
        Assert.Contains($"\"{path}\", port: 9300", Manifests.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("edge")]
    [InlineData("manage")]
    public void NetworkPolicy_OpensTheMetricsPortToEveryPod(string role)
    {
        var port = MetricsPort().Match(Manifests.Text.Split($"name: millrace-{role}, labels")[1]).Groups[1].Value;

        Assert.Matches($@"port: {port} }}.*\n(?!\s+from:)", Manifests.Text);
    }

    [Fact]
    public void Dockerfile_InstallsTheCodecsThatThePackageRecommends() => Assert.All(
        Repository.Read("packaging/debian/control").Lines
            .Single(line => line.StartsWith("Recommends: ", StringComparison.Ordinal)).Split([": ", ", "], default)
            .Where(package => package.StartsWith("lib", StringComparison.Ordinal) && package != "libde265-0"),
        package => Assert.Contains(package, Dockerfile.Text, StringComparison.Ordinal));

    [Fact]
    public void Chart_HasTheVersionOfTheProduct()
    {
        var version = Repository.Read("Directory.Build.props").Text.Split(["<Version>", "</Version>"], default)[1];

        Assert.Contains($"version: {version}", Repository.Read("packaging/helm/millrace/Chart.yaml").Lines);
        Assert.Contains($"app.kubernetes.io/version: {version}\n", Manifests.Text, StringComparison.Ordinal);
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

    // A secret's value must be an alias, and its variable must have no default.
    [GeneratedRegex(@"(PASS|PASSWORD|COOKIE|SECRET_ACCESS_KEY)(: [^*]|:?-)")]
    private static partial Regex FixedPassword();

    [GeneratedRegex("set_policy .*}'")]
    private static partial Regex PolicyCommand();

    [GeneratedRegex("""prometheus.io/port: "(\d+)["]""")]
    private static partial Regex MetricsPort();

    [GeneratedRegex("Include=\"([^\"]+)\" Version=\"([^\"]+)\"")]
    private static partial Regex PackageVersion();
}
