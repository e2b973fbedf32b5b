using System.Globalization;
using System.Text.Json;
using Millrace.Hosting;
using Millrace.Hosting.SingleServer;

namespace Millrace.Testing.Servers;

/// <summary>
/// Runs <c>millrace serve</c> in the test's process. All such servers share their metrics, and write their warnings to
/// the test program's stderr.
/// </summary>
internal sealed class EmbeddedService : Service
{
    private static readonly byte[] Defaults = JsonSerializer.SerializeToUtf8Bytes(new
    {
        Worker = new { Pool = new { KernelPath = TestFiles.ProductionKernel } },
        Edge = new { Serving = new { DrainDelay = "0s" } },
        Logging = new { LogLevel = new { Default = "Warning" } },
    });

    private readonly CancellationTokenSource _stop = new();
    private readonly Task<int> _run;

    public EmbeddedService(IReadOnlyList<string> arguments, string settings, bool isOpen) : base(settings)
    {
        Data.Write("defaults.json", Defaults);
        var parsed = new ServeArguments
        {
            Urls = "http://127.0.0.1:0",
            Data = new(Data.Path),
            SettingsFile = new(Data["defaults.json"]),
            Open = isOpen,
        };
        parsed = arguments.Chunk(2).Aggregate(parsed, AddOption);
        _run = Task.Run(() => Server.RunAsync(parsed, _stop.Token));
    }

    protected override async Task<HttpClient> CreateClientAsync()
    {
        var file = Data["server.url"];
        await Wait.UntilAsync(() => _run.IsCompleted || File.Exists(file), "the server is ready");
        if (_run.IsCompleted) Assert.Fail($"The server exited with {await _run}. See stderr for the reason.");
        var address = await File.ReadAllTextAsync(file, Cancel);
        return new HttpClient { BaseAddress = new Uri(address.Trim()), Timeout = Wait.DefaultTimeout };
    }

    protected override async ValueTask StopAsync()
    {
        using var stop = _stop;
        await stop.CancelAsync();
        Assert.Equal(ExitCode.Done, await _run.WaitAsync(Wait.DefaultTimeout, CancellationToken.None));
    }

    private static ServeArguments AddOption(ServeArguments parsed, string[] option) => option switch
    {
        ["--images", var path] => parsed with { Images = new(path) },
        ["--dialect", var name] => parsed with { Dialect = name },
        ["--kernels", var count] => parsed with { Kernels = int.Parse(count, CultureInfo.InvariantCulture) },
        _ => throw new ArgumentException($"{option[0]} needs a {nameof(ServiceProcess)}.", nameof(option)),
    };
}
