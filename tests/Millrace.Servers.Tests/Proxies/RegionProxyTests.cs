using System.Security.Cryptography.X509Certificates;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Proxies;

/// <summary>Runs the proxy configurations that <c>millrace init region</c> generates.</summary>
public sealed class RegionProxyTests(ImageService images) : IClassFixture<ImageService>, IDisposable
{
    private static readonly string[] ManagementTargets =
    [
        "/console", "/console?x=1", "/Console/files/a%2Fb", "/v1/account", "/v1/account/keys?limit=1",
        "/v1/account/usage-report", "/v1/account/urls:sign",
    ];

    private static readonly string[] OtherTargets =
    [
        "/v1/account/usage", "/v1/account/usage?from=2026-11-01", "/v1/accounts", "/console.png", "/admin/v1/tenants",
        "/t/acme/console", "/a.jpg?x=/console",
    ];

    // Management would route each of these to a private endpoint.
    private static readonly string[] DisguisedTargets =
    [
        "/console/../admin/v1/tenants", "/console/%2e%2e/metrics", "/admin/v1/tenants/..%2f..%2f..%2fconsole",
        "/admin/v1/plans/x%2f..%2f..%2f..%2f..%2fv1%2faccount",
    ];

    private readonly TemporaryDirectory _folder = new();

    public static TheoryData<ProxySample, bool> Proxies => new MatrixTheoryData<ProxySample, bool>(
        [ProxySample.PackagedNginx, ProxySample.PackagedHaProxy, ProxySample.PackagedCaddy], [true, false]);

    public void Dispose() => _folder.Dispose();

    [Theory]
    [MemberData(nameof(Proxies))]
    public async Task Get_ReachesManagementOnlyForTheConsoleAndTheAccount(ProxySample sample, bool usesTls)
    {
        var region = await InitAsync("region", usesTls ? [] : ["--plain"]);
        using var certificate = usesTls ? LoadCertificate(region) : null;
        await using var management = await Upstream.StartAsync(images.Service.Address, certificate);
        await using var proxy = await Proxy.StartAsync(sample, images, new(region, management.Authority));

        foreach (var target in ManagementTargets.Concat(OtherTargets))
            await proxy.GetAsync(target, ("X-Forwarded-Host", "forged"), ("X-Forwarded-Prefix", "/forged"));
        Assert.Equal(OtherTargets, proxy.Upstream.Requests.Select(request => request.Target));
        foreach (var target in DisguisedTargets) await proxy.GetAsync(target);

        Assert.Equal(ManagementTargets, management.Requests.Select(request => request.Target));
        var headers = management.Requests.First().Headers;
        Assert.DoesNotContain("forged", headers, StringComparison.Ordinal);
        Assert.Contains($"Host: {SampleInstaller.Host}", headers.Split('\n'));
    }

    [Theory]
    [InlineData(ProxySample.PackagedNginx)]
    [InlineData(ProxySample.PackagedHaProxy)]
    [InlineData(ProxySample.PackagedCaddy)]
    public async Task Get_IfManagementHasAForeignCertificate_IsNotForwarded(ProxySample sample)
    {
        var region = await InitAsync("region", []);
        using var certificate = LoadCertificate(await InitAsync("other", []));
        await using var management = await Upstream.StartAsync(images.Service.Address, certificate);
        await using var proxy = await Proxy.StartAsync(sample, images, new(region, management.Authority));

        Assert.InRange((await proxy.GetAsync("/console")).Status, 502, 503);
        Assert.Empty(management.Requests);
    }

    private static X509Certificate2 LoadCertificate(string region) =>
        X509Certificate2.CreateFromPemFile(Path.Combine(region, "manage-1/millrace/host.pem"));

    private async Task<string> InitAsync(string name, string[] options)
    {
        const string Hosts = "edge=edge-1,edge-2 worker=w queue=q manage=manage-1 database=d store=none";
        var (exitCode, _, errors) =
            await MillraceProcess.RunAsync(["init", "region", "--hosts", Hosts, "--out", _folder[name], .. options]);
        Assert.True(exitCode == 0, errors);
        return _folder[name];
    }
}
