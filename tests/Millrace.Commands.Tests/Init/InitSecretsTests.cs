using System.Runtime.Versioning;

namespace Millrace.Commands.Tests.Init;

/// <summary>Verifies which host receives which secret, and that setup never replaces a live secret.</summary>
[SupportedOSPlatform("linux")]
public sealed class InitSecretsTests : IDisposable
{
    private const string Hosts = "edge=e worker=w webhooks=h queue=q store=https://store/usage";
    private const string First = $"millrace init region --hosts '{Hosts} manage=m database=d bill=m'";
    private const string Join = "millrace init region --join https://m:9300 --hosts";

    private readonly AdminMachine _admin = new();

    public void Dispose() => _admin.Dispose();

    [Fact]
    public async Task Init_GivesWorkersNoSecretThatManagementAccepts()
    {
        Assert.Equal((0, ""), await _admin.RunAsync(First));

        Assert.NotEqual(_admin.Read("region/w/millrace/region.secret"), _admin.Read("region/m/millrace/feed.secret"));
        Assert.Equal(["e", "h", "m", "secrets"], FindHosts("feed.secret"));
        Assert.Equal(["e", "secrets", "w"], FindHosts("region.secret"));
        Assert.Equal(["--secret-file", "feed.secret"], GetSecretOptions("m/millrace/manage.conf"));
        Assert.Equal(["--feed-secret-file", "feed.secret"], GetSecretOptions("h/millrace/webhooks.conf"));
        Assert.Equal(
            ["--secret-file", "region.secret", "--feed-secret-file", "feed.secret"],
            GetSecretOptions("e/millrace/edge.conf"));
    }

    [Fact]
    public async Task Init_GivesNoHostTheAuthoritysKeyOrAnotherHostsKey()
    {
        await _admin.ExpectAsync(First);

        Assert.Equal(["secrets"], FindHosts("authority.key"));
        var certificates = _admin.Folder.Files.Where(path => Path.GetFileName(path) == "host.pem").ToList();
        Assert.Equal(["d", "e", "m", "q", "w"], FindHosts("host.pem"));
        Assert.Distinct(certificates.Select(_admin.Read));
    }

    [Fact]
    public async Task Init_InADirectoryWithoutASeal_GeneratesNone()
    {
        await _admin.ExpectAsync($"{First}; rm region/secrets/seal; millrace init region --hosts manage=n");

        Assert.Empty(FindHosts("seal"));
    }

    [Theory]
    [InlineData(First, "millrace init region --hosts region=us")]
    [InlineData(First, $"{Join} url=https://us.example.com")]
    [InlineData($"{Join} '{Hosts} region=eu url=https://eu.example.com'", "millrace init region --hosts region=us")]
    [InlineData("", $"{Join} '{Hosts} region=us'")]
    [InlineData("", $"{Join} '{Hosts} url=https://us.example.com'")]
    [InlineData("", $"{Join} '{Hosts} region=us url=https://us.example.com bill=b'")]
    [InlineData("", $"{Join} \"{Hosts} region=us url=https://us.example.com/it's\"")]
    public async Task Init_WithAConflictOrAnIncompleteJoin_FailsAndWritesNothing(string before, string command)
    {
        Assert.Equal((0, ""), await _admin.RunAsync(before));
        var files = _admin.Folder.Files;

        var (exitCode, errors) = await _admin.RunAsync(command);

        Assert.True(exitCode == 2, errors);
        Assert.Equal(files, _admin.Folder.Files);
    }

    [Theory]
    [InlineData(0, "manage")]
    [InlineData(5, "manage")]
    [InlineData(7, "bill")]
    public async Task Step_OnAHostWithASeal_SucceedsOnlyIfTheSealIsTheSame(int step, string role)
    {
        var seal = $"lib/millrace-{role}/seal";
        _admin.Folder.Write(seal, "live\n"u8.ToArray());
        await _admin.RunAsync(First);
        var script = $"cd region; . ./region.env; sed -n '/^# {step}\\./,/^$/p' steps.sh >step; . ./step";

        var other = await _admin.RunAsync(script);
        var same = await _admin.RunAsync($"cp {seal} region/secrets/seal; {script}");

        Assert.Equal(1, other.ExitCode);
        Assert.Equal((0, ""), same);
        Assert.Equal("live\n", _admin.Read(seal));
    }

    private IEnumerable<string> FindHosts(string file) =>
        _admin.Folder.Files.Where(path => Path.GetFileName(path) == file).Select(path => path.Split('/')[1]);

    private IEnumerable<string> GetSecretOptions(string file) => _admin.Read("region/" + file).Split('\n')
        .Where(line => !line.StartsWith('#')).SelectMany(line => line.Split(' ', '"', '/'))
        .Where(word => word.Contains("secret", StringComparison.Ordinal));
}
