using System.Formats.Tar;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text.Json;
using ImageMagick;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Serve;

/// <summary>The short end-to-end run of a real server that is part of the quick suite.</summary>
[Trait("Suite", "quick")]
public sealed class SmokeTests
{
    private const string PhotoName = "p16-fossa.jpg";

    [Fact]
    public async Task Server_ConvertsByUrlByUploadAndAsAJob_AndQuarantinesAPoisonImage()
    {
        var photo = TestFiles.Photo(PhotoName);
        await using var service = await ServiceProcess.LaunchAsync(
            ["--images", TestFiles.PhotoPath(""), "--kernels", "1"], "{}",
            ("Worker__Pool__KernelPath", TestFiles.FaultyKernel), ("MILLRACE_KERNEL_FAULTS", "1"));
        using var request = new HttpRequestMessage(HttpMethod.Post, "/v1/jobs?width=40&height=30&fit=cover&format=png")
        {
            Content = new ByteArrayContent(photo) { Headers = { ContentType = new("image/jpeg") } },
            Headers = { { "Prefer", "wait=60" } },
        };

        await service.WarmKernelsAsync(kernels: 1);
        var byUrl = await service.Client.GetByteArrayAsync(
            $"/unsafe/rs:fill:120:80/plain/local:///{PhotoName}", Cancel);
        var byUpload = await service.ConvertToBytesAsync(photo, "width=90&height=60&fit=cover&format=webp");
        using var accepted = await service.Client.SendAsync(request, Cancel);
        var job = await accepted.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonElement>(Cancel);
        var byJob = await service.Client.GetByteArrayAsync($"{job.GetProperty("href")}/result", Cancel);
        var crash = await service.GetProblemAsync(BadImage.Faulty("crash"));
        var repeated = await service.GetProblemAsync(BadImage.Faulty("crash"));

        Assert.Equal((MagickFormat.Jpeg, 120u, 80u), Describe(byUrl));
        Assert.Equal((MagickFormat.WebP, 90u, 60u), Describe(byUpload));
        Assert.Equal((MagickFormat.Png, 40u, 30u), Describe(byJob));
        Assert.Equal((422, "kernel-crashed"), crash);
        Assert.Equal((422, "quarantined"), repeated);
    }

    // ReleasedTests covers the records that expire, because it can set the clock.
    [Fact]
    public async Task Server_OnTheDataOfRelease04_AcceptsItsKeysAndServesItsOriginals()
    {
        using var data = new TemporaryDirectory();
        await using (var archive = new GZipStream(
            File.OpenRead(TestFiles.Released("v0_4/data.tar.gz")), CompressionMode.Decompress))
        {
            await TarFile.ExtractToDirectoryAsync(archive, data.Path, overwriteFiles: true, Cancel);
        }
        var expected = JsonElement.Parse(File.ReadAllText(TestFiles.Released("v0_4/expect.json")));
        var originals = expected.GetProperty("originals").GetProperty("acme").EnumerateArray().ToList();

        await using var server = MillraceProcess.Serve(data.Path, "--kernels", "1");
        using var client = await server.ConnectAsync();
        client.DefaultRequestHeaders.Authorization =
            new("Bearer", expected.GetProperty("keys").GetProperty("acme").GetString());

        Assert.NotEmpty(originals);
        foreach (var original in originals)
        {
            var path = string.Join('/', $"{original.GetProperty("path")}".Split('/').Select(Uri.EscapeDataString));
            var bytes = await client.GetByteArrayAsync($"/v1/originals/{path}", Cancel);
            var hash = System.Convert.ToHexStringLower(SHA256.HashData(bytes));
            Assert.Equal(original.GetProperty("sha256").GetString(), hash);
        }
    }

    private static (MagickFormat, uint, uint) Describe(byte[] bytes)
    {
        using var image = new MagickImage(bytes);
        return (image.Format, image.Width, image.Height);
    }
}
