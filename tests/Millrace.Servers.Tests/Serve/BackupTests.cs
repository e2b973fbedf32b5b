using System.Collections.Concurrent;
using System.Text;
using System.Text.Json.Nodes;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Serve;

public sealed class BackupTests : IDisposable
{
    private const int Kept = 5;

    private static readonly byte[] Photo = TestFiles.Photo("p16-fossa.jpg");

    private readonly TemporaryDirectory _folder = new();
    private readonly ConcurrentQueue<string> _jobs = new();
    private volatile bool _isStopping;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Backup_UnderUploadsJobsAndDeletions_RestoresOneInstant()
    {
        await using var server = Serve("data");
        using var client = await server.ConnectWithKeyAsync();
        var load = WriteAsync(client);
        await Wait.UntilAsync(() => _jobs.Count > Kept || load.IsCompleted, "originals are being deleted");
        await RunAsync(0, "backup", "data");
        var finishedBefore = _jobs.Count;
        await RunAsync(0, "backup", "data");
        _isStopping = true;
        await load;

        await Shell.RunAsync(_folder["backup"], "sha256sum --check SHA256SUMS", new Dictionary<string, string>());
        var listed = File.ReadAllText(_folder["backup/SHA256SUMS"]);
        Assert.All(
            _folder.Files.Where(file => file.StartsWith("backup/snapshots/", StringComparison.Ordinal)),
            file => Assert.Contains(file["backup/".Length..] + "\n", listed));
        await RunAsync(0, "restore", "restored");
        await using var restored = Serve("restored");
        using var reader = await restored.ConnectAsync();
        reader.DefaultRequestHeaders.Authorization = client.DefaultRequestHeaders.Authorization;

        // The last original identifies the round in which the snapshot was taken.
        var numbers = (await GetAsync(reader, "/v1/originals"))["originals"]!.AsArray()
            .Select(original => (int)original!["bytes"]! - CreateFile(0).Length).Order().ToList();
        var last = numbers[^1];
        Assert.InRange(last, finishedBefore - 1, _jobs.Count);
        Assert.InRange(numbers.Count, Kept, Kept + 1);
        foreach (var number in Enumerable.Range(last + 1 - numbers.Count, numbers.Count))
            Assert.Equal(CreateFile(number), await reader.GetByteArrayAsync($"/v1/originals/{number}", Cancel));
        await AssertJobsAsync(reader, last);
    }

    [Fact]
    public async Task FocalPoint_ThatWasSetAfterTheLastBackup_IsInTheNextOne()
    {
        await using var server = Serve("data");
        using var client = await server.ConnectWithKeyAsync();
        await PutAsync(client, 7);
        await RunAsync(0, "backup", "data");
        var body = new { path = "7", focalPoint = new { x = 0.25, y = 0.5 } };
        (await client.PostAsJsonAsync("/v1/originals:set-focal-point", body, Cancel)).Dispose();

        await RunAsync(0, "backup", "data");

        await RunAsync(0, "restore", "restored");
        await using var restored = Serve("restored");
        using var reader = await restored.ConnectAsync();
        reader.DefaultRequestHeaders.Authorization = client.DefaultRequestHeaders.Authorization;
        Assert.Equal(0.25, (double?)(await GetAsync(reader, "/v1/originals"))["originals"]![0]!["focalPoint"]?["x"]);
    }

    [Fact]
    public async Task Damage_InTheServerOrTheBackup_IsReported()
    {
        await using var server = Serve("data");
        using var client = await server.ConnectWithKeyAsync();
        await PutAsync(client, 7);
        await RunAsync(0, "backup", "data");
        Corrupt("data/objects/contents");

        var (exitCode, output, _) = await MillraceProcess.RunAsync(["doctor", "--scan", "--data", _folder["data"]]);
        Assert.Equal(1, exitCode);
        Assert.Contains("BAD  original '7'", Encoding.UTF8.GetString(output), StringComparison.Ordinal);

        // The intact file is not copied again.
        await RunAsync(1, "backup", "data");
        await RunAsync(2, "restore", "data");
        await RunAsync(0, "restore", "intact");
        Assert.Equal(CreateFile(7), await File.ReadAllBytesAsync(Find("intact/objects/contents"), Cancel));
        _folder.Write("intact/operator.secret", "the secret of another server"u8.ToArray());
        await RunAsync(2, "backup", "intact");
        Corrupt("backup/contents");
        await RunAsync(1, "restore", "partial");
        Corrupt("backup/snapshots");
        await RunAsync(2, "restore", "none");
        Assert.Empty(Directory.GetFileSystemEntries(_folder["none"]));
    }

    // The job of the last round may or may not have been accepted.
    private async Task AssertJobsAsync(HttpClient client, int accepted)
    {
        client.DefaultRequestHeaders.Add("Accept", "application/json");
        foreach (var id in _jobs.Take(accepted))
        {
            await Wait.UntilAsync(
                async () => $"{(await GetAsync(client, $"/v1/jobs/{id}"))["state"]}" == "succeeded", "a job succeeds");
        }
        var results = 0L;
        await Wait.UntilAsync(
            async () =>
            {
                await Task.Delay(TimeSpan.FromMilliseconds(500), TimeProvider.System, Cancel);
                results = (long)(await GetAsync(client, "/v1/account/usage-report"))["total"]!["results"]!;
                return results >= accepted;
            },
            "all jobs are counted");
        Assert.InRange(results, accepted, accepted + 1);
    }

    private async Task WriteAsync(HttpClient client)
    {
        for (var round = 0; !_isStopping; round++)
        {
            await PutAsync(client, round);
            using var accepted = await client.PostAsJsonAsync(
                "/v1/jobs", new { source = $"original:///{round}", transform = "width=99" }, Cancel);
            var job = await accepted.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonNode>(Cancel);
            using var deleted = await client.DeleteAsync($"/v1/originals/{round - Kept}", Cancel);
            Assert.Equal(round < Kept ? 404 : 204, (int)deleted.StatusCode);
            _jobs.Enqueue($"{job!["id"]}");
        }
    }

    private static async Task PutAsync(HttpClient client, int number)
    {
        using var content = new ByteArrayContent(CreateFile(number));
        using var response = await client.PutAsync($"/v1/originals/{number}", content, Cancel);
        response.EnsureSuccessStatusCode();
    }

    private static byte[] CreateFile(int number) => [.. Photo, .. new byte[70_000 + number]];

    private static async Task<JsonNode> GetAsync(HttpClient client, string path) =>
        (await client.GetFromJsonAsync<JsonNode>(path, Cancel))!;

    private MillraceProcess Serve(string data) => MillraceProcess.Serve(_folder[data]);

    private string Find(string directory) =>
        Directory.GetFiles(_folder[directory], "*", SearchOption.AllDirectories)[0];

    private void Corrupt(string directory)
    {
        using var file = File.OpenWrite(Find(directory));
        file.Write("damage"u8);
    }

    private async Task RunAsync(int expected, string command, string data)
    {
        var run = await MillraceProcess.RunAsync([command, _folder["backup"], "--data", _folder[data]]);
        Assert.True(run.ExitCode == expected, $"Exit code {run.ExitCode}: {run.Errors}");
    }
}
