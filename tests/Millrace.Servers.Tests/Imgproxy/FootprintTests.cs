using System.Globalization;
using System.Text;
using ImageMagick;
using Microsoft.AspNetCore.Http;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Imgproxy;

/// <summary>Tests the memory of a server that replaces imgproxy.</summary>
public sealed class FootprintTests
{
    private const long ContainerBytes = 256 << 20;

    private const string Variables = """
        IMGPROXY_BIND=127.0.0.1:0
        IMGPROXY_ALLOW_LOOPBACK_SOURCE_ADDRESSES=true
        """;

    private const string Shadow = """
        <svg xmlns="http://www.w3.org/2000/svg" width="400" height="300"><filter id="f"><feDropShadow/></filter>
        <g opacity=".8"><rect x="20" y="20" width="340" height="240" fill="teal" filter="url(#f)"/></g></svg>
        """;

    private static readonly string[] Unused =
    [
        "Millrace.Billing", "Millrace.Client", "Millrace.Ledger", "Millrace.Management", "Millrace.WebConsole",
        "Millrace.Webhooks", "AWSSDK", "Azure", "DuckDB", "Google", "Microsoft.AspNetCore.Components",
        "Microsoft.AspNetCore.Mvc.Core", "Microsoft.EntityFrameworkCore", "Microsoft.OpenApi", "Npgsql",
        "OpenTelemetry", "RabbitMQ", "Spectre",
    ];

    // The requests of the comparison with imgproxy.
    private static readonly (string Options, string Source, int Clients)[] Requests =
    [
        ("rs:fit:512:512/f:jpg", "photo.jpg", 2), ("rs:fit:512:512/f:png", "photo.png", 2),
        ("rs:fit:512:512/f:webp", "photo.webp", 2), ("rs:fit:512:512/f:avif", "photo.avif", 2),
        ("rs:fill:300:400/g:sm", "photo.jpg", 8), ("w:828/f:webp", "photo.jpg", 8), ("w:828/f:avif", "photo.jpg", 8),
        ("rs:fit:1600:1600/wm:0.6:soea:20:20:0.15", "photo.jpg", 8), ("rs:fit:1280:1280", "phone.jpg", 8),
        ("rs:fit:400:400:0:1/pd:8", "cutout.png", 8), ("rs:fill:64:64/f:webp", "avatar.jpg", 8),
        ("w:640", "photo.jpg", 32), ("w:384", "photo.jpg", 200),
    ];

    [Fact]
    public async Task Server_LoadsNoAssemblyOfAFeatureThatIsNotConfigured()
    {
        await using var origin = await Origin.StartAsync();
        await using var server = await ImgproxyProcess.StartAsync(Variables);

        Assert.Equal("200 Png 30x20", (await server.GetAsync($"/_/w:30/plain/{origin.Address}/a.png")).Image);
        Assert.Equal(404, (await server.GetAsync($"/_/plain/{origin.Address}/missing")).Status);

        var maps = await File.ReadAllLinesAsync($"/proc/{server.Process.Id}/maps", Cancel);
        var assemblies = maps.Where(line => line.EndsWith(".dll", StringComparison.Ordinal))
            .Select(line => Path.GetFileName(line)).ToHashSet();
        Assert.Contains("Millrace.Edge.dll", assemblies);
        Assert.DoesNotContain(assemblies, name => Unused.Any(part => name.StartsWith(part, StringComparison.Ordinal)));
    }

    // The runtime is told the limit, but nothing enforces it, so the test also measures what Linux could not evict.
    [Fact]
    public async Task Server_In256MiB_ServesEveryKindOfRequestWithinTheLimit()
    {
        await using var origin = await Origin.StartAsync();
        await AddSourcesAsync(origin);
        await using var server = await StartInContainerAsync();

        var load = SendAllAsync(origin, server);
        var peakBytes = 0L;
        while (!load.IsCompleted)
        {
            peakBytes = Math.Max(peakBytes, ProcessTree.SelfAndDescendants(server.Process.Id).Sum(ReadPrivateBytes));
            await Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System, Cancel);
        }
        await load;

        // The worker kills a kernel when less than a sixteenth of the limit is free.
        Assert.InRange(peakBytes, ContainerBytes / 8, ContainerBytes / 16 * 15);
        Assert.DoesNotContain("terminated unexpectedly", server.Process.Errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("photo.jpg", "avif", 2400)]
    [InlineData("large.webp", "gif", 1600)]
    [InlineData("large.avif", "png", 600)]
    [InlineData("shadow.svg", "png", 2000)]
    public async Task Server_In256MiB_ConvertsOrRejectsGrowingRequestsWithoutKillingAKernel(
        string source, string format, int firstWidth)
    {
        await using var origin = await Origin.StartAsync();
        var bytes = await CreateSourceAsync(origin, source);
        origin.Handlers["/source"] = Results.Bytes(bytes).ExecuteAsync;
        await using var server = await StartInContainerAsync();

        List<string> errors = [];
        for (var width = firstWidth; width <= firstWidth + 1200; width += 200)
        {
            var reply = await server.GetAsync($"/_/w:{width}/el:1/f:{format}/plain/{origin.Address}/source");
            if (reply.Status != 200) errors.Add(reply.Text);
        }

        Assert.DoesNotContain("terminated unexpectedly", server.Process.Errors, StringComparison.Ordinal);
        Assert.NotEmpty(errors);
        Assert.All(errors, error => Assert.Contains("MB of memory", error, StringComparison.Ordinal));
    }

    // The search for the border precedes the estimate.
    [Fact]
    public async Task Server_In256MiB_DoesNotBlameAShortageOnTheFile()
    {
        await using var origin = await Origin.StartAsync();
        origin.Handlers["/source"] = Results.Bytes(Encoding.UTF8.GetBytes(Shadow)).ExecuteAsync;
        await using var server = await StartInContainerAsync();

        var reply = await server.GetAsync($"/_/w:3000/el:1/t:10/f:png/plain/{origin.Address}/source");

        Assert.Contains("memory", reply.Text, StringComparison.Ordinal);
    }

    private static async Task<byte[]> CreateSourceAsync(Origin origin, string name)
    {
        if (name == "shadow.svg") return Encoding.UTF8.GetBytes(Shadow);
        var photo = TestFiles.Photo("p2x-kodak13.jpg");
        if (name == "photo.jpg") return photo;
        origin.Handlers["/photo.jpg"] = Results.Bytes(photo).ExecuteAsync;
        await using var server = await ImgproxyProcess.StartAsync(Variables);
        var format = Path.GetExtension(name)[1..];
        return (await server.GetAsync($"/_/w:4000/el:1/f:{format}/plain/{origin.Address}/photo.jpg")).Body;
    }

    // The kernel is native, as in the packages, because a managed one also has a runtime to fit in.
    private static Task<ImgproxyProcess> StartInContainerAsync() => ImgproxyProcess.StartAsync($"""
        {Variables}
        IMGPROXY_WATERMARK_DATA={Convert.ToBase64String(Origin.CreateImage(MagickFormat.Png, "#fff8"))}
        DOTNET_GCTotalPhysicalMemory={ContainerBytes:x}
        Worker__Pool__KernelPath={TestFiles.NativeFaultyKernel}
        """);

    private static async Task SendAllAsync(Origin origin, ImgproxyProcess server)
    {
        foreach (var (options, source, clients) in Requests)
        {
            var replies = await Task.WhenAll(Enumerable.Range(0, clients).Select(
                client => server.GetAsync($"/_/{options}/cb:{client}/plain/{origin.Address}/{source}")));
            Assert.All(replies, reply => Assert.True(reply.Status == 200, $"{options} of {source}: {reply.Text}"));
        }
    }

    private static async Task AddSourcesAsync(Origin origin)
    {
        await using var server = await ImgproxyProcess.StartAsync(Variables);
        Add("original.jpg", TestFiles.Photo("p04-picos.jpg"));
        Add("phone.jpg", CreatePhonePhoto());
        foreach (var format in new[] { "jpg", "png", "webp", "avif" })
            await DeriveAsync($"photo.{format}", $"rs:fit:2040:2040:1/f:{format}");
        await DeriveAsync("cutout.png", "rs:fill:900:900/pd:50/f:png");
        await DeriveAsync("avatar.jpg", "rs:fill:400:400");

        void Add(string name, byte[] bytes) => origin.Handlers["/" + name] = context =>
            Results.Bytes(bytes).ExecuteAsync(context);

        async Task DeriveAsync(string name, string options)
        {
            var reply = await server.GetAsync($"/_/{options}/plain/{origin.Address}/original.jpg");
            Assert.True(reply.Status == 200, reply.Text);
            Add(name, reply.Body);
        }
    }

    private static byte[] CreatePhonePhoto()
    {
        using var image = new MagickImage(TestFiles.Photo("other/seeding-full-16MP.jpg"));
        image.Crop(4032, 2988);
        image.Strip();
        image.SetProfile(ColorProfiles.AdobeRGB1998);
        image.SetProfile(new ExifProfile());
        image.Orientation = Orientation.RightTop;
        image.Quality = 92;
        return image.ToByteArray(MagickFormat.Jpeg);
    }

    // .NET keeps generated code in shared memory. A process that has exited uses none.
    private static long ReadPrivateBytes(int process)
    {
        try
        {
            return File.ReadLines($"/proc/{process}/status")
                .Select(line => line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries))
                .Where(words => words is ["RssAnon:" or "RssShmem:", ..])
                .Sum(words => long.Parse(words[1], CultureInfo.InvariantCulture) << 10);
        }
        catch (IOException)
        {
            return 0;
        }
    }
}
