using Millrace.Testing;

namespace Millrace.Servers.Tests.Hosts;

/// <summary>Runs a server with default settings after a shell script has prepared its working directory.</summary>
internal sealed class UntidyHost : IAsyncDisposable
{
    public const string Photo = "/unsafe/w:20/plain/local:///a.jpg";
    public const string Flags = "--open --urls http://127.0.0.1:0";

    public UntidyHost() => Files.Write("images/a.jpg", TestFiles.Photo(TestFiles.Photos[0]));

    public TemporaryDirectory Files { get; } = new();

    public MillraceProcess Process { get; private set; } = null!;

    public HttpClient Client { get; private set; } = null!;

    /// <summary>Starts the server without capabilities, so that file permissions apply even to root.</summary>
    public void Start(string script, string flags = Flags) => Process = MillraceProcess.Start(
        "unshare",
        [
            "-r", "setpriv", "--bounding-set", "-all", "sh", "-ec",
            $"cd $1\n{script}\nexec \"$0\" serve --data $1/data --images $1/images --kernels 1 {flags}",
            TestFiles.Executable, Files.Path,
        ], []);

    public async Task StartAsync(string script = "", string flags = Flags)
    {
        Start(script, flags);
        Client = await Process.ConnectAsync();
    }

    public async Task<int> GetStatusAsync(string url = Photo)
    {
        using var response = await Client.GetAsync(url, TestContext.Current.CancellationToken);
        return (int)response.StatusCode;
    }

    public async ValueTask DisposeAsync()
    {
        Client?.Dispose();
        await Process.DisposeAsync();
        await using var unlock = MillraceProcess.Start("chmod", ["-R", "u+rwX", Files.Path], []);
        await unlock.WaitForExitAsync();
        Files.Dispose();
    }
}
