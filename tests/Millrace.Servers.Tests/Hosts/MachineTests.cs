using System.Net.Sockets;
using System.Text;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Hosts;

/// <summary>Tests a server on a machine with low limits, foreign files and changing directories.</summary>
public sealed class MachineTests : IAsyncDisposable
{
    private readonly UntidyHost _host = new();

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public async Task UnreadLog_IsDroppedAndCounted_AndAHangUpStillDrains()
    {
        await _host.StartAsync("mkfifo log; exec 2<>log", UntidyHost.Flags + " --log json");

        await Parallel.ForAsync(0, 6000, Cancel, async (_, _) => Assert.Equal(200, await _host.GetStatusAsync()));

        Assert.Matches(@"\nmillrace_log_dropped_total\S* [1-9]", await _host.Client.GetStringAsync("/metrics", Cancel));
        _host.Process.Signal(Signals.HangUp);
        Assert.Equal(0, await _host.Process.WaitForExitAsync());
    }

    [Fact]
    public async Task IdleConnections_DoNotUseUpTheDescriptors()
    {
        await _host.StartAsync("ulimit -n 1024");
        Assert.Equal(200, await _host.GetStatusAsync());

        var port = _host.Client.BaseAddress!.Port;
        var idle = Enumerable.Range(0, 900).Select(_ => new TcpClient("127.0.0.1", port)).ToList();

        using var visitor = new HttpClient { BaseAddress = _host.Client.BaseAddress, Timeout = Wait.DefaultTimeout };
        Assert.NotEmpty(await visitor.GetByteArrayAsync(UntidyHost.Photo + "@png", Cancel));
        Assert.Matches(@"\nmillrace_log_dropped_total\S* 0", await visitor.GetStringAsync("/metrics", Cancel));
        idle.ForEach(connection => connection.Dispose());
    }

    [Fact]
    public async Task RepointedImageDirectory_IsFollowedAndConfined()
    {
        const string Local = "/unsafe/w:20/plain/local:///";
        _host.Files.Write("new/b.jpg", TestFiles.Photo(TestFiles.Photos[1]));
        await _host.StartAsync("mv images old; ln -s old images; ln -s ../old/a.jpg new/outside.jpg");
        Assert.Equal(200, await _host.GetStatusAsync());

        File.Delete(_host.Files["images"]);
        var meanwhile = await _host.GetStatusAsync(Local + "b.jpg");
        Directory.CreateSymbolicLink(_host.Files["images"], "new");

        Assert.Equal(200, await _host.GetStatusAsync(Local + "b.jpg"));
        Assert.Equal(404, await _host.GetStatusAsync());
        Assert.Equal(404, await _host.GetStatusAsync(Local + "outside.jpg"));
        Assert.Equal(503, meanwhile);
    }

    [Fact]
    public async Task ForeignEntries_DoNotAffectTheCache()
    {
        await _host.StartAsync("mkdir -p data/pictures; mkdir -m 0 data/pictures/lost+found; ln -s x data/pictures/y");

        Assert.Equal(200, await _host.GetStatusAsync());

        var purge = await MillraceProcess.RunAsync(["pictures", "purge", "other", "--data", _host.Files["data"]]);
        Assert.True(purge.ExitCode == 0, purge.Errors);
        await Wait.UntilAsync(
            () => Directory.GetDirectories(_host.Files["data/pictures"], "??").SelectMany(Directory.GetFiles).Any(),
            "the image is cached");
    }

    [Fact]
    public async Task RemovedDatabase_FailsTheReadinessCheck()
    {
        await _host.StartAsync();
        await Wait.UntilAsync(async () => await _host.GetStatusAsync("/health/ready") == 200, "the server is ready");

        File.Delete(_host.Files["data/objects/objects.db"]);

        Assert.Equal(503, await _host.GetStatusAsync("/health/ready"));
    }

    [Theory]
    [InlineData("http://127.0.0.2:0", UntidyHost.Flags)]
    [InlineData("https://127.0.0.2:0", "--urls http://127.0.0.1:0")]
    [InlineData("http://127.0.0.1:0", "--open")]
    public async Task AppSettings_ApplyExceptAgainstTheUrlsFlag(string endpoint, string flags)
    {
        var path = WriteAppSettings(endpoint);

        await _host.StartAsync(flags: flags);

        Assert.NotEqual(8080, _host.Client.BaseAddress!.Port);
        Assert.Equal(200, await _host.GetStatusAsync("/base/health/live"));
        await Wait.UntilAsync(() => _host.Process.Errors.Contains(path, StringComparison.Ordinal), "the file is named");
    }

    // 192.0.2.1 is reserved for documentation, so even a failing test cannot listen on a real network.
    [Theory]
    [InlineData("", "--open", "--open.*192.0.2.1")]
    [InlineData("", "", "192.0.2.1")]
    [InlineData("echo { > appsettings.json", UntidyHost.Flags, "appsettings.json.*LineNumber")]
    [InlineData("mkdir gone; cd gone; rmdir ../gone", UntidyHost.Flags, "working directory.*/gone")]
    [InlineData("mkdir -p a/b; cd a/b; chmod 0 ..", UntidyHost.Flags, "working directory.*/a/b")]
    public async Task StartupError_NamesItsSubject(string script, string flags, string subject)
    {
        WriteAppSettings("http://192.0.2.1:0");

        _host.Start(script, flags);

        Assert.Equal(2, await _host.Process.WaitForExitAsync());
        Assert.Matches("millrace: .*" + subject, _host.Process.Errors);
    }

    private string WriteAppSettings(string endpoint) => _host.Files.Write("appsettings.json", Encoding.UTF8.GetBytes(
        $$"""{"Kestrel": {"Endpoints": {"Shop": {"Url": "{{endpoint}}"} } }, "Proxies": {"PathBase": "/base"} }"""));
}
