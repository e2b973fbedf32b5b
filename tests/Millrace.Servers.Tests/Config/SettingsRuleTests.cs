using System.Text;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Config;

/// <summary>Tests the rules that go beyond the type and range of one value.</summary>
public sealed class SettingsRuleTests
{
    private static readonly (string Variable, string Value, string Setting)[] Violations =
    [
        ("Pictures__SigningPairs__0__Key", "xyz", "Pictures:SigningPairs"),
        ("IMGPROXY_PRESETS", "a=foo:1", "Pictures:Url:Presets"),
        ("Pictures__Watermark__Data", "%", "Pictures:Watermark:Data"),
        ("Pictures__Sources__Origins__0__Prefix", "nonsense", "Pictures:Sources:Origins:0:Prefix"),
        ("Proxies__Trusted__0", "nonsense", "Proxies:Trusted"),
        ("Outbound__AllowedNetworks__0", "nonsense", "Outbound:AllowedNetworks"),
        ("Queue__Rabbit__Nodes__0", "http://broker", "Queue:Rabbit:Nodes"),
        ("Management__Oidc__RequiredClaims__0", "hd = example.org", "Management:Oidc:RequiredClaims"),
        ("Archive__Store__S3__Prefix", "no-slash", "Archive:Store:S3:Prefix"),
    ];

    [Fact]
    public async Task Check_WithValuesThatPreventStartup_NamesEachSetting()
    {
        var (exitCode, output, errors) = await MillraceProcess.RunAsync(
            ["config", "check"], null, [.. Violations.Select(each => (each.Variable, each.Value))]);

        Assert.Equal(2, exitCode);
        Assert.Empty(output);
        Assert.All(Violations, each => Assert.Contains("millrace: " + each.Setting, errors, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("Pictures:SignatureSize", "\"\"", 2)]
    [InlineData("Management:Store:DeletionGrace", "\"\"", 2)]
    [InlineData("Pictures:Url:Presets", "[null]", 2)]
    [InlineData("Pictures:Watermark:Data", "null", 0)]
    [InlineData("Pictures:Sources:Azure:ConnectionString", "\"\"", 0)]
    public async Task Check_WithAnEmptyValue_AcceptsItOrNamesTheSetting(string name, string json, int expectedCode)
    {
        using var data = new TemporaryDirectory();
        var file = data.Write("settings.json", Encoding.UTF8.GetBytes($$"""{ "{{name}}": {{json}} }"""));

        var (exitCode, _, errors) = await MillraceProcess.RunAsync(["config", "check", "--settings", file]);

        Assert.Equal((expectedCode, expectedCode != 0), (exitCode, errors.Contains(name, StringComparison.Ordinal)));
    }

    [Fact]
    public async Task MissingFiles_PassTheCheckButPreventStartup()
    {
        using var data = new TemporaryDirectory();
        string[] settings = ["Pictures:FallbackPath", "Pictures:Watermark:Path", "WebConsole:OidcClientSecretFile"];
        var variables = settings.Select(name => (name, data["missing"])).ToArray();

        var (checkCode, _, _) = await MillraceProcess.RunAsync(["config", "check"], null, variables);
        var (serveCode, _, errors) = await MillraceProcess.RunAsync(
            ["serve", "--open", "--urls", "http://127.0.0.1:0", "--data", data.Path], null, variables);

        Assert.Equal((0, 2), (checkCode, serveCode));
        Assert.All(settings, name => Assert.Contains("millrace: " + name, errors, StringComparison.Ordinal));
    }
}
