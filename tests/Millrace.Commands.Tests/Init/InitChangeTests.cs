using System.Runtime.Versioning;
using Millrace.Testing;

namespace Millrace.Commands.Tests.Init;

/// <summary>Changes a region through its description and the operator's own settings.</summary>
[SupportedOSPlatform("linux")]
public sealed class InitChangeTests : IAsyncLifetime
{
    private readonly AdminMachine _admin = new();

    public async ValueTask InitializeAsync() => await _admin.ExpectAsync(
        "millrace init region --hosts 'edge=a,b worker=w queue=q manage=m database=d store=https://s3/bucket'");

    public ValueTask DisposeAsync()
    {
        _admin.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task Init_WithMoreHosts_UpdatesTheOthersAndKeepsTheSecrets()
    {
        var (secret, certificate) = (Read("secrets/region.secret"), Read("a/millrace/host.pem"));

        var output = await ChangeAsync(
            "echo '# Mine' >>region.conf; millrace init region --hosts 'worker=e queue=f,g'");

        Assert.Contains("install queue on f, queue on g, worker on e", output, StringComparison.Ordinal);
        Assert.Contains("deploy worker edge\n", output, StringComparison.Ordinal);
        Assert.Contains("amqps://g:5671", Read("a/millrace/edge.conf"), StringComparison.Ordinal);
        Assert.Equal((secret, certificate), (Read("e/millrace/region.secret"), Read("a/millrace/host.pem")));
        Assert.Contains("# Mine", Read("region.conf"), StringComparison.Ordinal);
        Assert.Contains("worker='w e'", Read("region.env"), StringComparison.Ordinal);
        Assert.DoesNotContain("next:", await ChangeAsync("millrace init region"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Init_AfterAHostIsRemovedFromTheDescription_DeletesOnlyItsGeneratedFiles()
    {
        var output = await ChangeAsync(
            "touch b/millrace/logo.svg; sed -i s/=a,b/=a/ region.conf; millrace init region");

        Assert.Contains("stop edge on b", output, StringComparison.Ordinal);
        Assert.Equal(
            ["region/b/millrace/logo.svg"], _admin.Folder.Files.Where(file => file.Split('/') is [_, "b", ..]));
        Assert.DoesNotContain("b:8080", Read("proxy/nginx.conf"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task OwnSettings_TakePrecedenceByRoleAndHost()
    {
        Write("settings/all.json", """{ "Proxies": { "Trusted": ["10.0.0.1"] }, "storage:s3:region": "auto" } // a""");
        Write("settings/edge.json", """{ "Pictures": { "Cache": { "SharedKeep": null } }, }""");
        Write("settings/edge@b.json", """{ "Proxies": { "Trusted": ["10.0.0.2", "10.0.0.3"] } }""");
        Write("settings/worker.conf", "\uFEFF#\r\nOPTIONS=\"--kernels 4 \\\r\n--log=text\"\r\nAWS_REGION=auto\r\n");

        await ChangeAsync("millrace init region");

        var first = _admin.ReadJson("region/a/millrace/edge.json");
        var second = _admin.ReadJson("region/b/millrace/edge.json");
        Assert.Equal("""["10.0.0.1"]""", first["Proxies"]!["Trusted"]!.ToJsonString());
        Assert.Equal("""["10.0.0.2","10.0.0.3"]""", second["Proxies"]!["Trusted"]!.ToJsonString());
        Assert.Equal(
            """{"Endpoint":"https://s3","Bucket":"bucket","region":"auto"}""", first["Storage"]!["S3"]!.ToJsonString());
        Assert.Equal(["Folder"], first["Pictures"]!["Cache"]!.AsObject().Select(setting => setting.Key));
        var worker = Read("w/millrace/worker.conf");
        Assert.Contains("--kernels 4 \\\n--log text\"\nAWS_REGION=auto\n", worker, StringComparison.Ordinal);
        Assert.DoesNotContain("--log json", worker, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("echo MINE=1 >>a/millrace/edge.conf", "a/millrace/edge.conf")]
    [InlineData("echo {} >settings/egde.json", "egde.json")]
    [InlineData("echo {} >settings/edge@w.json", "edge@w.json")]
    [InlineData("echo '{' >settings/edge.json", "settings/edge.json")]
    [InlineData("""echo '{ "Limits": { "BytesMaxx": 1 } }' >settings/all.json""", "Limits:BytesMaxx")]
    [InlineData("echo 'export A=1' >settings/edge.conf", "export A")]
    [InlineData("sed -i s/region=local/region=eu/ region.conf", "region=local")]
    [InlineData("rm secrets/feed.secret", "feed.secret")]
    [InlineData("rm secrets/authority.key", "authority.key")]
    [InlineData("echo >secrets/host-b.pem", "host-b.pem")]
    [InlineData("echo mf_a >secrets/feed.credential; millrace init region; rm secrets/feed.cred*", "feed.credential")]
    [InlineData("echo 'OPTIONS=\"--kernels 4\"' >settings/all.conf", "--kernels")]
    [InlineData("echo Proxys__Trusted__0=10.0.0.1 >settings/edge.conf", "Proxys:Trusted")]
    [InlineData("sed -i s/=a,b/=a,A/ region.conf", "'a' and 'A'")]
    [InlineData("rm secrets/authority.pem", "authority.pem")]
    public async Task Init_AfterAMistake_NamesItAndChangesNoHost(string mistake, string named)
    {
        await ChangeAsync(mistake);
        var before = Read("a/millrace/edge.conf");

        var (exitCode, errors) = await _admin.RunAsync("millrace init region --hosts queue=f,g");

        Assert.Equal(2, exitCode);
        Assert.Contains(named, errors, StringComparison.Ordinal);
        Assert.Equal(before, Read("a/millrace/edge.conf"));
        Assert.False(Directory.Exists(_admin.Folder["region/f"]));
    }

    [Fact]
    public async Task Init_KeepsAnEditedProxyConfiguration()
    {
        var output = await ChangeAsync("echo '# Mine' >>proxy/Caddyfile; millrace init region --hosts edge=c");

        Assert.Contains("kept: proxy/Caddyfile", output, StringComparison.Ordinal);
        Assert.EndsWith("# Mine\n", Read("proxy/Caddyfile"), StringComparison.Ordinal);
        Assert.Contains("c:8080", Read("proxy/Caddyfile.new"), StringComparison.Ordinal);
        Assert.Contains("c:8080", Read("proxy/nginx.conf"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Init_TakesAwsCredentialsOnlyForANewRegion()
    {
        await ChangeAsync("AWS_ACCESS_KEY_ID=mine AWS_SECRET_ACCESS_KEY=mine millrace init region");

        Assert.DoesNotContain("=mine", Read("a/millrace/edge.conf"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Deploy_GeneratesTheFiles_AndFailsInAnotherDirectory()
    {
        await ChangeAsync("echo A=1 >settings/edge.conf; . ./region.env; deploy database edge");

        Assert.EndsWith("\nA=1\n", Read("a/millrace/edge.conf"), StringComparison.Ordinal);
        Assert.Equal(2, (await _admin.RunAsync("cd region; . ./region.env; cd ..; deploy database")).ExitCode);
    }

    [Fact]
    public async Task Rotation_RepeatedAfterAFailure_KeepsTheSecretThatTheHostsHave()
    {
        var recipe = Documents.Blocks("operate/security.md", "sh")
            .First(block => block.StartsWith("rotate()", StringComparison.Ordinal));
        var live = Read("secrets/region.secret");

        await ChangeAsync($"deploy() {{ false; }}; set +e\n{recipe}\n{recipe}\ntrue");

        Assert.Matches($"^[0-9a-f]{{64}}\n{live}$", Read("secrets/region.secret"));
    }

    private Task<string> ChangeAsync(string script) => _admin.ExpectAsync($"cd region; {script}");

    private string Read(string name) => _admin.Read("region/" + name);

    private void Write(string name, string text) => File.WriteAllText(_admin.Folder["region/" + name], text);
}
