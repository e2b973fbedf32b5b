using System.Diagnostics;
using System.Text.RegularExpressions;
using Millrace.Engines;

namespace Millrace.Testing;

/// <summary>A running millrace process. Disposal kills the process, and asserts that its kernels then exit.</summary>
internal sealed partial class MillraceProcess(ProcessStartInfo start) : ChildProcess(start)
{
    private readonly HashSet<int> _kernels = [];

    /// <summary>The loopback URLs that a ready server has printed, without a path.</summary>
    public IReadOnlyList<string> Urls => [.. LoopbackUrl().Matches(OutputText).Select(match => match.Value)];

    /// <summary>The main URL of a ready server.</summary>
    public string Url => Find(LoopbackUrl());

    /// <summary>The API key that <c>millrace serve</c> prints on its first startup.</summary>
    public string ApiKey => Find(PrintedKey());

    /// <summary>Returns the process IDs of the running kernels and tracks them for disposal.</summary>
    public IReadOnlyList<int> GetKernels()
    {
        var kernels = ProcessTree.GetRunningChildren(Id);
        _kernels.UnionWith(kernels);
        return kernels;
    }

    public static MillraceProcess Start(
        IEnumerable<string> arguments, params (string Name, string Value)[] environment) =>
        Start(TestFiles.Executable, arguments, environment);

    public static MillraceProcess Start(
        string executable, IEnumerable<string> arguments, IEnumerable<(string Name, string Value)> environment)
    {
        var start = new ProcessStartInfo(executable, arguments);
        foreach (var (name, value) in environment) start.Environment[name] = value;
        return new(start);
    }

    /// <summary>Returns the arguments for <c>millrace serve</c> on a free port.</summary>
    public static IReadOnlyList<string> ServeArguments(string dataPath, params IEnumerable<string> options) =>
        ["serve", "--urls", "http://127.0.0.1:0", "--data", dataPath, .. options];

    public static MillraceProcess Serve(string dataPath, params IEnumerable<string> options) =>
        Start(ServeArguments(dataPath, options));

    /// <summary>Runs the executable to completion.</summary>
    public static async Task<(int ExitCode, byte[] Output, string Errors)> RunAsync(
        IEnumerable<string> arguments, byte[]? input = null, params (string Name, string Value)[] environment)
    {
        await using var process = Start(arguments, environment);
        await process.CloseInputAsync(input);
        return (await process.WaitForExitAsync(), process.Output, process.Errors);
    }

    /// <summary>Waits until a server has printed its ready line, and fails if it exits instead.</summary>
    public async Task WaitUntilReadyAsync()
    {
        await Wait.UntilAsync(() => HasExited || OutputText.EndsWith('\n'), "the server is ready");
        if (HasExited) Assert.Fail($"The server exited with {await WaitForExitAsync()}: {OutputText} {Errors}");
        GetKernels();
    }

    /// <summary>Waits until a server is ready, and returns a client without an API key.</summary>
    public async Task<HttpClient> ConnectAsync()
    {
        await WaitUntilReadyAsync();
        return new HttpClient { BaseAddress = new Uri(Url), Timeout = Wait.DefaultTimeout };
    }

    /// <summary>Waits until a server is ready, and returns a client that sends <see cref="ApiKey"/>.</summary>
    public async Task<HttpClient> ConnectWithKeyAsync()
    {
        var client = await ConnectAsync();
        client.DefaultRequestHeaders.Authorization = new("Bearer", ApiKey);
        return client;
    }

    public override async ValueTask DisposeAsync()
    {
        if (!HasExited)
        {
            GetKernels();
            Kill();
        }
        await Wait.UntilAsync(() => !_kernels.Any(ProcessTree.IsRunning), "all kernels have exited");
        await base.DisposeAsync();
    }

    private string Find(Regex pattern)
    {
        var match = pattern.Match(OutputText);
        Assert.True(match.Success, $"The output does not match {pattern}: {OutputText} {Errors}");
        return match.Value;
    }

    [GeneratedRegex(@"http://127\.0\.0\.1:\d+")]
    private static partial Regex LoopbackUrl();

    [GeneratedRegex(@"(?<=Bearer )mr_\w+")]
    private static partial Regex PrintedKey();
}
