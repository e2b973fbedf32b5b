using System.Net;
using System.Text;
using Millrace.Core.Outbound;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Imgproxy;

/// <summary>Tests the translation of imgproxy's variables without a running server.</summary>
public sealed class VariableTests
{
    private static readonly string[] Addresses =
        ["127.0.0.1", "::1", "169.254.1.1", "10.1.2.3", "172.31.0.1", "192.168.0.1", "fd12::1"];

    [Theory]
    [InlineData("", "")]
    [InlineData("IMGPROXY_ALLOW_PRIVATE_SOURCE_ADDRESSES=true", "10.1.2.3 172.31.0.1 192.168.0.1 fd12::1")]
    [InlineData(
        "IMGPROXY_ALLOW_PRIVATE_SOURCE_ADDRESSES=false\nIMGPROXY_ALLOW_LOOPBACK_SOURCE_ADDRESSES=true\n"
        + "IMGPROXY_ALLOW_LINK_LOCAL_SOURCE_ADDRESSES=1", "127.0.0.1 ::1 169.254.1.1")]
    public async Task SourceAddresses_AreOpenToEveryoneOnlyIfAVariableSaysSo(string environment, string allowed)
    {
        var networks = (await ShowAsync(environment, "--imgproxy"))
            .Where(setting => setting.Key.StartsWith("Outbound:AllowedNetworks:", StringComparison.Ordinal));
        var rules = new OutboundRules { Networks = [.. networks.Select(setting => IPNetwork.Parse(setting.Value))] };

        Assert.Equal(allowed, string.Join(' ', Addresses.Where(address => rules.Allows(IPAddress.Parse(address)))));
    }

    [Fact]
    public async Task ConfigShow_ListsTheEffectOfVariablesWithoutSecretsOrImgproxysDefaults()
    {
        var settings = await ShowAsync("""
            IMGPROXY_ALLOW_ORIGIN=https://example.com/
            IMGPROXY_PRESETS=a=w:1,a=w:2,
            IMGPROXY_S3_ENDPOINT=minio:9000
            IMGPROXY_MAX_SRC_RESOLUTION=9999
            IMGPROXY_TIMEOUT=45
            IMGPROXY_AVIF_SPEED=7
            IMGPROXY_AUTOQUALITY_METHOD=dssim
            IMGPROXY_AUTOQUALITY_MAX=90
            IMGPROXY_LOG_LEVEL=error
            IMGPROXY_SECRET=hidden
            IMGPROXY_GCS_KEY=hidden
            IMGPROXY_USE_ABS=true
            IMGPROXY_ABS_NAME=photos
            IMGPROXY_ABS_KEY=hidden
            """);

        Assert.Equal(
            [
                "Edge:Convert:RequestTimeout=00:00:45", "Limits:PixelsMax=1000000000", "Logging:LogLevel:Default=Error",
                "Pictures:AllowOrigins:0=https://example.com", "Pictures:Secret=***",
                "Pictures:Sources:Azure:ConnectionString=***", "Pictures:Sources:Azure:Containers:0=*",
                "Pictures:Sources:Google:Key=***", "Pictures:Sources:S3:Endpoint=http://minio:9000",
                "Pictures:Url:AvifEffort=2", "Pictures:Url:Defaults=aq:none:::90/aq:dssim",
                "Pictures:Url:Presets:0=a=w:2",
            ],
            settings.Select(setting => $"{setting.Key}={setting.Value}"));
    }

    [Theory]
    [InlineData("IMGPROXY_AUTOQUALITY_METHOD=size")]
    [InlineData("IMGPROXY_AUTOQUALITY_METHOD=size\nIMGPROXY_AUTOQUALITY_TARGET=0.02", "--imgproxy")]
    [InlineData("IMGPROXY_AUTOQUALITY_METHOD=dssim\nIMGPROXY_AUTOQUALITY_MAX=101")]
    public async Task AutoQuality_ThatIsInvalid_Fails(string environment, params string[] options)
    {
        var (exitCode, _, errors) = await MillraceProcess.RunAsync(
            ["config", "check", .. options], null, ImgproxyProcess.Parse(environment));

        Assert.Equal(2, exitCode);
        Assert.Contains("IMGPROXY_AUTOQUALITY_METHOD", errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("9090")]
    [InlineData("127.0.0.1")]
    public async Task MetricsAddress_WithoutAPort_Fails(string address)
    {
        var (exitCode, _, errors) = await MillraceProcess.RunAsync(
            ["config", "check", "--imgproxy"], null, ImgproxyProcess.Parse("IMGPROXY_PROMETHEUS_BIND=" + address));

        Assert.Equal(2, exitCode);
        Assert.Contains("Use HOST:PORT or :PORT", errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("IMGPROXY_ENV_AWS_SECRET_ID=keys", "IMGPROXY_ENV_AWS_SECRET_ID")]
    [InlineData("IMGPROXY_ALLOWED_SOURCE=local://", "IMGPROXY_ALLOWED_SOURCE")]
    [InlineData("IMGPROXY_KEY=,\nIMGPROXY_SALT=,", "IMGPROXY_KEY")]
    public async Task Start_WithARestrictionThatWouldBeLost_Fails(string environment, string name)
    {
        var (exitCode, _, errors) = await ImgproxyProcess.RunAsync("IMGPROXY_BIND=127.0.0.1:0\n" + environment);

        Assert.Equal(2, exitCode);
        Assert.Contains(name, errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Version_PrintsOnlyTheVersion() =>
        Assert.Matches(@"^\d+\.\d+\.\d+\S*\n$", (await ImgproxyProcess.RunAsync("", "version")).Output);

    private static async Task<List<(string Key, string Value)>> ShowAsync(string environment, params string[] options)
    {
        var (exitCode, output, errors) = await MillraceProcess.RunAsync(
            ["config", "show", "--given", .. options], null, ImgproxyProcess.Parse(environment));
        Assert.True(exitCode == 0, errors);
        return
        [
            .. Encoding.UTF8.GetString(output).Split('\n')
                .Where(line => line.Contains("imgproxy", StringComparison.OrdinalIgnoreCase))
                .Select(line => line.Split(' ')).Select(words => (words[0], words[2])),
        ];
    }
}
