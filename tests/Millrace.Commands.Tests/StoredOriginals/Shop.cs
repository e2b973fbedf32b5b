using System.Diagnostics;
using System.Text;
using Millrace.Client;
using Millrace.Engines;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Commands.Tests.StoredOriginals;

/// <summary>A <c>millrace serve --open</c> process in which each test has its own tenant.</summary>
[CollectionDefinition(nameof(ShopServer))]
public sealed class ShopServer : IAsyncLifetime, ICollectionFixture<ShopServer>
{
    private int _tenants;

    internal Service Service { get; private set; } = null!;

    public async ValueTask InitializeAsync() => Service = await Service.StartAsync(["--kernels", "1"]);

    public ValueTask DisposeAsync() => Service?.DisposeAsync() ?? ValueTask.CompletedTask;

    internal Shop CreateShop() => new(Service.Address, $"shop{Interlocked.Increment(ref _tenants)}");
}

/// <summary>A tenant's originals and a local directory, on which a test runs <c>millrace originals</c>.</summary>
internal sealed class Shop : IDisposable
{
    public const string Composed = "caf\u00E9";
    public const string Decomposed = "cafe\u0301";

    private static readonly byte[] Photo = TestFiles.Photo("p16-fossa.jpg");
    private readonly HttpClient _http = new();
    private readonly MillraceClient _client;
    private readonly string[] _connection;

    public Shop(Uri server, string tenant)
    {
        _http.DefaultRequestHeaders.Add("Millrace-Tenant", tenant);
        _client = new(new() { BaseUrl = server }, _http);
        Tenant = tenant;
        _connection = ["--server", $"{server}", "--tenant", tenant];
    }

    public string Tenant { get; }

    public TemporaryDirectory Disk { get; } = new();

    /// <summary>The files on the disk, without the records of exports.</summary>
    public IEnumerable<string> Images => Disk.Files.Where(file => Path.GetFileName(file) != ".millrace-export");

    public OriginalsClient Originals => _client.Originals;

    /// <summary>Returns an image whose content identifies a name.</summary>
    public static byte[] Image(string name) => [.. Photo, .. Encoding.UTF8.GetBytes(name)];

    public void Write(params string[] files)
    {
        foreach (var file in files) Disk.Write(file, Image(file));
    }

    public void Link(string link, string target)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Disk[link])!);
        File.CreateSymbolicLink(Disk[link], target);
    }

    /// <summary>Stores the image of each path under exactly that path.</summary>
    public async Task StoreAsync(params string[] paths)
    {
        foreach (var path in paths) await StoreAsync(path, Image(path));
    }

    public async Task StoreAsync(string path, byte[] content)
    {
        using var image = new MemoryStream(content);
        await Originals.UploadAsync(path, image, cancellationToken: Cancel);
    }

    public Task<byte[]> ReadAsync(string path) => Originals.DownloadAsync(path, Cancel);

    public async Task AssertStoredAsync(params string[] paths) => Assert.Equal(
        paths.Order(StringComparer.Ordinal),
        await Originals.ListAsync("", Cancel).Select(each => each.Path)
            .Order(StringComparer.Ordinal).ToListAsync(Cancel));

    /// <summary>Runs a command as a script does, checks its exit code, and returns all its output.</summary>
    public async Task<string> RunAsync(int exitCode, params string[] arguments)
    {
        var end = arguments.TakeWhile(argument => argument != "--").Count();
        var connection = arguments.Contains("--key-file") ? _connection[..2] : _connection;
        string[] words = ["originals", .. arguments[..end], .. connection, .. arguments[end..]];
        return Check(exitCode, await ChildProcess.RunAsync(new(TestFiles.Executable, words)));
    }

    public MillraceProcess Start(params string[] arguments) =>
        MillraceProcess.Start(["originals", .. arguments, .. _connection]);

    /// <summary>Passes the undo commands in an output to a shell, and returns their output.</summary>
    public static async Task<string> UndoAsync(string output, int exitCode = 0)
    {
        var start = new ProcessStartInfo("/bin/sh", ["-c", FindUndo(output)]);
        start.Environment["PATH"] = $"{Path.GetDirectoryName(TestFiles.Executable)}:{start.Environment["PATH"]}";
        return Check(exitCode, await ChildProcess.RunAsync(start));
    }

    public static string FindUndo(string output)
    {
        var lines = output.Split('\n').Where(line => line.StartsWith("  millrace ", StringComparison.Ordinal)).ToList();
        Assert.Single(lines, line => line.Contains("millrace originals trash restore"));
        return string.Join('\n', lines);
    }

    /// <summary>Runs a command on a terminal, at which the user types an answer.</summary>
    public Task<string> RunOnTerminalAsync(int exitCode, string answer, params string[] arguments) =>
        RunScriptOnTerminalAsync(exitCode, answer, FormatCommand(arguments));

    public static async Task<string> RunScriptOnTerminalAsync(int exitCode, string answer, string script) => Check(
        exitCode, await ChildProcess.RunAsync(new("script", ["-qec", script, "/dev/null"]), input: answer + "\n"));

    /// <summary>Returns a command as a line for a shell.</summary>
    public string FormatCommand(params string[] arguments)
    {
        string[] words = [TestFiles.Executable, "originals", .. arguments, .. _connection];
        return string.Join(' ', words.Select(word => $"'{word}'"));
    }

    public void Dispose()
    {
        _http.Dispose();
        Disk.Dispose();
    }

    private static string Check(int exitCode, CommandResult result)
    {
        Assert.True(result.ExitCode == exitCode, result.Transcript);
        return result.Output + result.Errors;
    }
}
