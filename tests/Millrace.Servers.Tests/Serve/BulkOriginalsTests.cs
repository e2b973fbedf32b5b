using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Amazon.Runtime;
using Amazon.S3;
using Millrace.Engines.Swift;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Serve;

/// <summary>Tests the <c>millrace originals</c> commands that work on many files.</summary>
public sealed class BulkOriginalsTests : IDisposable
{
    private static readonly byte[] Photo = TestFiles.Photo("p16-fossa.jpg");

    private readonly TemporaryDirectory _photos = new();
    private readonly TemporaryDirectory _exported = new();

    public void Dispose()
    {
        _photos.Dispose();
        _exported.Dispose();
    }

    [Fact]
    public async Task ImportAndExport_TransferOnlyChanges_AndDeleteOnlyOnRequest()
    {
        await using var service = await Service.StartAsync(["--kernels", "1"]);
        foreach (var name in (string[])["a.jpg", "b 100%.jpg", "sub/é.JPG"]) _photos.Write(name, Photo);
        string[] import = ["import", _photos.Path, "--prefix", "shop"];

        Assert.Contains("upload shop/sub/é.JPG", await RunAsync(service, [.. import, "--dry-run"]));
        Assert.Contains("3 uploaded", await RunAsync(service, import));
        _photos.Write("a.jpg", [.. Photo, 0]);
        File.Delete(_photos["b 100%.jpg"]);
        Assert.Matches("1 uploaded .*, 1 unchanged", await RunAsync(service, import));
        Assert.Contains("delete shop/b 100%.jpg", await RunAsync(service, [.. import, "--delete", "--dry-run"]));
        Assert.Equal(3, await CountAsync(service));
        await RunAsync(service, [.. import, "--delete"]);
        await RunAsync(service, "rename", "shop/", "store/");
        await RunAsync(service, "copy", "store/a.jpg", "sale/");
        Assert.Matches(@"sale/[\s\S]*store/", await RunAsync(service, "list", "--folder", "/"));

        _exported.Write("outdated.jpg", Photo);
        await RunAsync(service, "export", _exported.Path, "--prefix", "store", "--delete");
        Assert.Equal(Hash(_photos), Hash(_exported));
        Assert.Contains("Deleted 2 originals", await RunAsync(service, "delete", "--prefix", "store/"));
        Assert.Equal(1, await CountAsync(service));

        _photos.Write("notes.txt", "Not an image."u8.ToArray());
        var partial = await MillraceProcess.RunAsync(["originals", .. import, "--server", $"{service.Address}"]);
        Assert.Equal((1, 3), (partial.ExitCode, await CountAsync(service)));
        Assert.Contains("notes.txt", partial.Errors);
    }

    [Fact]
    public async Task Upload_WithALocalFileAsItsPath_Warns()
    {
        await using var service = await Service.StartAsync(["--kernels", "1"]);
        var other = Path.GetFileName(Directory.GetFiles(Environment.CurrentDirectory)[0]);

        var output = await RunAsync(service, "upload", _photos.Write("a.jpg", Photo), other);

        Assert.Contains($"warning: '{other}' is a local file", output);
    }

    [Fact]
    [Trait("Length", "long")]
    public async Task Photos_SurviveAKilledImportAMoveToABucketAndAnExport()
    {
        const int count = 2_000;
        for (var i = 0; i < count; i++)
            _photos.Write($"{i % 7}/é {i % 3}/{i}.jpg", [.. Photo, .. BitConverter.GetBytes(i)]);
        await using var service = await ServiceProcess.LaunchAsync(["--kernels", "1"]);

        await KillAsync(
            ["originals", "import", _photos.Path, "--server", $"{service.Address}"],
            async () => await CountAsync(service) >= 300);
        Assert.Matches(@"\d{3,} uploaded .*, \d{3,} unchanged", await RunAsync(service, "import", _photos.Path));

        using var folder = new TemporaryDirectory();
        await using var swift = await SwiftCluster.StartAsync(folder.Path, 1, Cancel);
        using var s3 = new AmazonS3Client(
            new BasicAWSCredentials(SwiftCluster.AccessKey, SwiftCluster.SecretKey),
            new AmazonS3Config { ServiceURL = swift.Endpoint.AbsoluteUri, ForcePathStyle = true });
        var environment = await AddBucketAsync(service, s3, swift.Endpoint);
        await service.Process.DisposeAsync();
        var doctor = await MillraceProcess.RunAsync(["doctor", "--data", service.Data.Path], null, environment);
        Assert.Contains("millrace originals migrate", Encoding.UTF8.GetString(doctor.Output));

        string[] migrate = ["originals", "migrate", "--data", service.Data.Path];
        await KillAsync(migrate, async () => await CountObjectsAsync() >= 400, environment);
        await using var resumed = MillraceProcess.Start(migrate, environment);
        Assert.True(await resumed.WaitForExitAsync(TimeSpan.FromMinutes(10)) == 0, resumed.Errors);
        await service.KillAndRestartAsync(environment);
        await RunAsync(service, "export", _exported.Path);

        Assert.Equal(Hash(_photos), Hash(_exported));
        doctor = await MillraceProcess.RunAsync(["doctor", "--data", service.Data.Path], null, environment);
        Assert.DoesNotContain("millrace originals migrate", Encoding.UTF8.GetString(doctor.Output));

        async Task<int?> CountObjectsAsync() =>
            (await s3.ListObjectsV2Async(new() { BucketName = "originals" }, Cancel)).KeyCount;

        static async Task KillAsync(
            string[] arguments, Func<Task<bool>> hasProgress, params (string, string)[] variables)
        {
            await using var process = MillraceProcess.Start(arguments, variables);
            await Wait.UntilAsync(
                async () => process.HasExited || await hasProgress(), "originals arrive");
            Assert.False(process.HasExited, process.Errors);
            process.Kill();
        }
    }

    private static async Task<(string, string)[]> AddBucketAsync(Service service, AmazonS3Client s3, Uri endpoint)
    {
        await s3.PutBucketAsync("originals", Cancel);
        var bucket = new { Bucket = "originals", Endpoint = endpoint, AllowRacingCreates = true };
        service.Data.Write("millrace.json", System.Text.Json.JsonSerializer.SerializeToUtf8Bytes(
            new { Storage = new { Originals = new { Region = "local", S3 = bucket } } }));
        return
        [
            ("AWS_ACCESS_KEY_ID", SwiftCluster.AccessKey), ("AWS_SECRET_ACCESS_KEY", SwiftCluster.SecretKey),
            ("AWS_EC2_METADATA_DISABLED", "true"),
        ];
    }

    private static async Task<string> RunAsync(Service service, params string[] arguments)
    {
        await using var process = MillraceProcess.Start(["originals", .. arguments, "--server", $"{service.Address}"]);
        Assert.True(await process.WaitForExitAsync(TimeSpan.FromMinutes(10)) == 0, process.Errors);
        return process.OutputText + process.Errors;
    }

    private static async Task<int> CountAsync(Service service) =>
        (int)(await service.Client.GetFromJsonAsync<JsonNode>("/v1/originals?limit=1", Cancel))!["storedCount"]!;

    private static IEnumerable<string> Hash(TemporaryDirectory folder) =>
        folder.Files.Where(file => file != ".millrace-export").Select(
            file => $"{file} {System.Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(folder[file])))}");
}
