using System.Diagnostics;
using System.Text;
using System.Text.Json.Nodes;
using Millrace.Engines;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Serve;

public sealed class ResumableUploadTests
{
    private const string Patch = "application/offset+octet-stream";
    private const string Small = "p16-fossa.jpg";

    [Fact]
    public async Task Upload_DuringABackupAndAfterAKill_IsNotBackedUpAndContinues()
    {
        const int part = 256 * 1024;
        var photo = TestFiles.Photo("p04-picos.jpg");
        using var folder = new TemporaryDirectory();
        await using var service = await ServiceProcess.LaunchAsync();
        using var signed =
            await service.Client.PostAsJsonAsync("/v1/originals:sign-upload", new { path = "a" }, Cancel);
        var url = new Uri((string)(await signed.Content.ReadFromJsonAsync<JsonNode>(Cancel))!["url"]!);
        using var created = await SendAsync(service, "POST", url.PathAndQuery, ("Upload-Length", photo.Length));
        var upload = new Uri(url, created.Headers.Location!).PathAndQuery;

        // The first part is small enough to be stored in the database, and the request for the second one stays open.
        (await SendAsync(service, "PATCH", upload, ("Upload-Offset", 0), photo[..9000])).Dispose();
        using var connection = await service.ConnectAsync();
        var head = $"PATCH {upload} HTTP/1.1\r\nHost: localhost\r\nTus-Resumable: 1.0.0\r\nUpload-Offset: 9000\r\n"
            + $"Content-Type: {Patch}\r\nContent-Length: {photo.Length - 9000}\r\n\r\n";
        await connection.GetStream().WriteAsync((byte[])[.. Encoding.ASCII.GetBytes(head), .. photo[9000..^9]], Cancel);
        await Wait.UntilAsync(async () => await ReadOffsetAsync(service, upload) > part, "a full part is stored");
        var backup = await MillraceProcess.RunAsync(["backup", folder["backup"], "--data", service.Data.Path]);
        await service.KillAndRestartAsync();

        var offset = await ReadOffsetAsync(service, upload);
        using var last = await SendAsync(service, "PATCH", upload, ("Upload-Offset", offset), photo[offset..]);

        Assert.InRange(offset, 9000 + part, photo.Length - 9);
        Assert.Equal(photo, await service.Client.GetByteArrayAsync("/v1/originals/a", Cancel));
        Assert.True(backup.ExitCode == 0, backup.Errors);
        foreach (var saved in folder.Files.Select(file => File.ReadAllBytes(folder[file])))
            Assert.All([5000, 50_000], start => Assert.Equal(-1, saved.AsSpan().IndexOf(photo.AsSpan(start, 64))));
    }

    [Fact]
    public async Task PythonSample_WithOneFileForTwoUrls_StoresBoth()
    {
        using var folder = new TemporaryDirectory();
        await using var service = await Service.StartAsync();
        var sample = Documents.Blocks("guides/uploads.md", "python").Single();
        var script = "import sys\nurl, path = sys.argv[1:]\n" + sample;

        foreach (var path in (string[])["a", "b"])
        {
            using var signed = await service.Client.PostAsJsonAsync("/v1/originals:sign-upload", new { path }, Cancel);
            var url = (string)(await signed.Content.ReadFromJsonAsync<JsonNode>(Cancel))!["url"]!;
            var start = new ProcessStartInfo("/usr/bin/python3", ["-c", script, url, TestFiles.PhotoPath(Small)])
            {
                WorkingDirectory = folder.Path,
                Environment = { ["no_proxy"] = "127.0.0.1" },
            };
            (await ChildProcess.RunAsync(start)).EnsureSuccess("The sample");

            var stored = await service.Client.GetByteArrayAsync($"/v1/originals/{path}", Cancel);
            Assert.Equal(TestFiles.Photo(Small), stored);
        }
    }

    private static async Task<int> ReadOffsetAsync(Service service, string upload)
    {
        using var response = await SendAsync(service, "HEAD", upload, null);
        return int.Parse(response.Headers.GetValues("Upload-Offset").Single(), provider: null);
    }

    private static async Task<HttpResponseMessage> SendAsync(
        Service service, string method, string target, (string Name, int Value)? header, byte[]? body = null)
    {
        using var request = new HttpRequestMessage(new(method), target) { Headers = { { "Tus-Resumable", "1.0.0" } } };
        if (header is var (name, value)) request.Headers.Add(name, $"{value}");
        if (body is not null) request.Content = new ByteArrayContent(body) { Headers = { ContentType = new(Patch) } };
        return (await service.Client.SendAsync(request, Cancel)).EnsureSuccessStatusCode();
    }
}
