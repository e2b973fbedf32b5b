namespace Millrace.Testing.Servers;

/// <summary>
/// A <c>millrace serve</c> process, for tests of signals, restarts, environment variables, output and metrics.
/// </summary>
internal sealed class ServiceProcess : Service
{
    private ServiceProcess(IReadOnlyList<string> arguments, string settings, (string, string)[] environment)
        : base(settings) => Process = MillraceProcess.Start([.. Arguments(Data), .. arguments], environment);

    public MillraceProcess Process { get; private set; }

    public static IReadOnlyList<string> Arguments(TemporaryDirectory data) =>
        MillraceProcess.ServeArguments(data.Path, "--open");

    public static Task<ServiceProcess> LaunchAsync(
        string settings = "{}", params (string Name, string Value)[] environment) =>
        LaunchAsync([], settings, environment);

    /// <summary>Starts a server with additional command-line arguments.</summary>
    public static Task<ServiceProcess> LaunchAsync(
        IReadOnlyList<string> arguments, string settings = "{}", params (string Name, string Value)[] environment) =>
        WaitUntilReadyAsync(new ServiceProcess(arguments, settings, environment));

    /// <summary>
    /// Waits until the kernels of an idle server are warm and returns their process IDs. From then on, they use CPU
    /// time only for conversions.
    /// </summary>
    /// <param name="kernels">The value of <c>--kernels</c>, without which a load starts further kernels.</param>
    public async Task<IReadOnlyList<int>> WarmKernelsAsync(int? kernels = null)
    {
        // A pool of a fixed size also has a spare and a quarantine kernel. Any other has one kernel and a spare.
        var count = kernels is null ? 2 : kernels + 2;
        var all = $"millrace_worker_kernels{{otel_scope_name=\"Millrace.Worker\"}} {count}";
        await Wait.UntilAsync(
            async () => (await Client.GetStringAsync("/metrics", Cancel)).Split('\n').Contains(all),
            "all kernels are warm");
        return Process.GetKernels();
    }

    /// <summary>Kills the process with SIGKILL and starts a new one on the same data directory.</summary>
    public async Task KillAndRestartAsync(params (string Name, string Value)[] environment)
    {
        await Process.DisposeAsync();
        Client.Dispose();
        Process = MillraceProcess.Start(Arguments(Data), environment);
        Client = await CreateClientAsync();
    }

    protected override async Task<HttpClient> CreateClientAsync()
    {
        var client = await Process.ConnectAsync();
        Assert.Matches($"^millrace is ready: curl .* '{Process.Url}/v1/images:convert", Process.OutputText);
        return client;
    }

    protected override ValueTask StopAsync() => Process.DisposeAsync();
}
