using System.Text;
using System.Text.Json.Nodes;
using ImageMagick;
using Microsoft.Data.Sqlite;
using Millrace.Engines;
using Millrace.Sqlite;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Serve;

/// <summary>Runs servers, backups and restores on directories in one temporary directory.</summary>
internal sealed class DataDirectories : IDisposable
{
    private static readonly byte[] Png = CreatePng();

    private readonly TemporaryDirectory _folder = new();

    /// <summary>The variables of the servers, and of the commands that <see cref="RunInAsync"/> runs.</summary>
    public (string Name, string Value)[] Environment { get; set; } = [];

    public string this[string name] => _folder[name];

    /// <summary>Returns the image for a path. Only that of the path <c>small</c> fits in a database row.</summary>
    public static byte[] GetImage(string path) =>
        [.. Png, .. new byte[path == "small" ? 0 : 70_000], .. Encoding.UTF8.GetBytes($"end of {path}")];

    /// <summary>Starts a server, runs an action and kills the server.</summary>
    public async Task ServeAsync(string data, Func<HttpClient, Task> act, params string[] options)
    {
        await using var server = Start(data, options);
        using var client = await server.ConnectAsync();
        await act(client);
    }

    public Task UploadAsync(string data, params string[] paths) => ServeAsync(data, client => PutAsync(client, paths));

    public static async Task PutAsync(HttpClient client, params string[] paths)
    {
        foreach (var path in paths)
        {
            using var content = new ByteArrayContent(GetImage(path));
            (await client.PutAsync($"/v1/originals/{path}", content, Cancel)).EnsureSuccessStatusCode().Dispose();
        }
    }

    /// <summary>Asserts that a server has exactly these originals, and that they are intact.</summary>
    public static async Task AssertOriginalsAsync(HttpClient client, params string[] paths)
    {
        var page = await client.GetFromJsonAsync<JsonNode>("/v1/originals", Cancel);
        Assert.Equal(paths, page!["originals"]!.AsArray().Select(original => $"{original!["path"]}"));
        foreach (var path in paths)
            Assert.Equal(GetImage(path), await client.GetByteArrayAsync($"/v1/originals/{path}", Cancel));
    }

    /// <summary>Asserts that a server does not start, and returns its errors.</summary>
    public async Task<string> AssertNoStartAsync(string data, params string[] options)
    {
        await using var server = Start(data, options);
        await Wait.UntilAsync(() => server.HasExited || server.OutputText.Length > 0, "the server starts or exits");
        Assert.Empty(server.OutputText);
        Assert.Equal(2, await server.WaitForExitAsync());
        return server.Errors;
    }

    /// <summary>Runs <c>backup</c> or <c>restore</c>, asserts the exit code and returns the errors.</summary>
    public Task<string> RunAsync(int expected, string command, string data, params string[] options) =>
        RunAsync(expected, [command, this["backup"], "--data", this[data], .. options]);

    public static async Task<string> RunAsync(int expected, string[] arguments)
    {
        var run = await MillraceProcess.RunAsync(arguments);
        Assert.True(run.ExitCode == expected, $"{arguments[0]} exited with {run.ExitCode}: {run.Errors}");
        return run.Errors;
    }

    /// <summary>Runs a command on a data directory, asserts the exit code and returns all of its output.</summary>
    public async Task<string> RunInAsync(int expected, string data, params string[] arguments)
    {
        var run = await MillraceProcess.RunAsync([.. arguments, "--data", this[data]], null, Environment);
        var text = Encoding.UTF8.GetString(run.Output) + run.Errors;
        Assert.True(run.ExitCode == expected, $"{arguments[0]} exited with {run.ExitCode}: {text}");
        return text;
    }

    /// <summary>Runs a script that can call <c>millrace</c> and has its own mounts, and returns its output.</summary>
    public Task<string> RunScriptAsync(string script) => Shell.RunAsync(
        _folder.Path, $"millrace() {{ '{TestFiles.Executable}' \"$@\"; }}\n{script}", Environment.ToDictionary(),
        "unshare", "-rm");

    /// <summary>Runs a shell command in the temporary directory.</summary>
    public async Task ShellAsync(string command)
    {
        await using var shell = new ChildProcess("sh", "-c", $"cd \"$0\" && {command}", _folder.Path);
        Assert.True(await shell.WaitForExitAsync() == 0, shell.Errors);
    }

    /// <summary>Returns the files in a directory tree that contain the image for a path.</summary>
    public string[] Find(string directory, string path) => Array.FindAll(
        Directory.GetFiles(this[directory], "*", SearchOption.AllDirectories),
        file => File.ReadAllBytes(file).AsSpan().SequenceEqual(GetImage(path)));

    /// <summary>Changes the database of a data directory's object store.</summary>
    public void Execute(string data, string sql)
    {
        using var connection = new SqliteConnection($"Data Source={this[data]}/objects/objects.db;Pooling=False");
        connection.Open();
        connection.Execute(sql);
    }

    public void Dispose() => _folder.Dispose();

    private static byte[] CreatePng()
    {
        using var image = new MagickImage(MagickColors.Teal, 8, 8);
        return image.ToByteArray(MagickFormat.Png);
    }

    private MillraceProcess Start(string data, string[] options) => MillraceProcess.Start(
        MillraceProcess.ServeArguments(this[data], ["--open", "--kernels", "1", .. options]), Environment);
}
