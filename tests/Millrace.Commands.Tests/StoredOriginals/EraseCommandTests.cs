using Microsoft.AspNetCore.Http;
using Millrace.Client;
using Millrace.Engines;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Commands.Tests.StoredOriginals;

/// <summary>Tests <c>millrace originals erase</c> against the files of a single server.</summary>
public sealed class EraseCommandTests
{
    private const int SampleBytes = 32;

    [Fact]
    public async Task Erase_OfAFolder_LeavesNoBytesOfThePhotosOrTheirResults()
    {
        await using var server = await Service.StartAsync(["--kernels", "1"]);
        using var shop = new Shop(server.Address, "open");
        var images = await FillAsync(server, shop);
        await shop.StoreAsync("sellers/42/a.jpg");
        await Wait.UntilAsync(() => FindOnDisk(server, images).Count == images.Count, "all images are on the disk");

        await shop.RunAsync(2, "erase", "--prefix", "sellers/4", "--yes");
        await shop.RunAsync(2, "erase", "sellers/4", "--yes");
        var typo = await shop.RunAsync(0, "erase", "--prefix", "seller/4/", "--yes");
        Assert.Contains("Nothing matches 'seller/4/'", typo, StringComparison.Ordinal);
        var refusal = await shop.RunAsync(1, "erase", "--prefix", "sellers/4/");
        var dryRun = await shop.RunAsync(0, "erase", "--prefix", "sellers/4/", "--dry-run");
        Assert.Equal(images.Keys, FindOnDisk(server, images));
        var output = await shop.RunOnTerminalAsync(0, "y", "erase", "--prefix", "sellers/4/");

        Assert.All([refusal, dryRun, output], text => Assert.Contains(
            "3 originals, 1 file in the trash, 1 job,", text, StringComparison.Ordinal));
        Assert.Empty(FindOnDisk(server, images));
        await shop.AssertStoredAsync("sellers/42/a.jpg");
        Assert.Equal(Shop.Image("sellers/42/a.jpg"), await shop.ReadAsync("sellers/42/a.jpg"));
    }

    [Theory]
    [InlineData("--yes")]
    [InlineData("--dry-run")]
    public async Task Erase_InAVersionedBucket_SaysThatVersionsRemain(string option)
    {
        await using var server = await StubServer.StartAsync(
            context => RespondAsync(context, 200, """ "originals": 7, "complete": true, "versionsRemain": true """));
        using var shop = new Shop(server.Endpoint, "open");

        var output = await shop.RunAsync(0, "erase", "--prefix", "a/", option);

        Assert.Contains("7 originals", output, StringComparison.Ordinal);
        Assert.Contains("keeps old versions", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, "may not have begun")]
    [InlineData(2, "continues on the server")]
    public async Task Erase_WhenInterrupted_SaysWhetherTheServerContinues(int responses, string message)
    {
        var calls = 0;
        await using var server = await StubServer.StartAsync(context => ++calls > responses
            ? Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, context.RequestAborted)
            : RespondAsync(
                context, 202, $""" "originals": 0, "complete": false, "next": "1", "waitingFor": "step {calls}" """));
        using var shop = new Shop(server.Endpoint, "open");
        await using var command = shop.Start("erase", "--prefix", "a/", "--yes");
        await Wait.UntilAsync(() => server.Calls > responses, "the command waits for a response");

        command.Signal(Signals.Terminate);

        Assert.Equal(1, await command.WaitForExitAsync());
        Assert.Contains(message, command.Errors, StringComparison.Ordinal);
        Assert.Equal(Math.Min(responses, 1), command.Errors.AsSpan().Count("Waiting for step"));
    }

    private static Task RespondAsync(HttpContext context, int status, string fields)
    {
        (context.Response.StatusCode, context.Response.ContentType) = (status, "application/json");
        return context.Response.WriteAsync(
            $$"""{"trashEntries": 0, "jobs": 0, "events": 0, "uploads": 0, {{fields}}}""");
    }

    // Small objects are rows of the database, and large ones are files.
    private static async Task<Dictionary<string, byte[]>> FillAsync(Service server, Shop shop)
    {
        var photo = TestFiles.Photo("p10-wine.jpg");
        var small = await server.ConvertToBytesAsync(photo, "width=200&format=webp");
        var replaced = await server.ConvertToBytesAsync(photo, "width=220&format=webp");
        await shop.StoreAsync("sellers/4/id.jpg", photo);
        await shop.StoreAsync("sellers/4/small.webp", replaced);
        await shop.StoreAsync("sellers/4/small.webp", small);
        await shop.Originals.CopyAsync("sellers/4/id.jpg", "sellers/4/copy.jpg", cancellationToken: Cancel);
        await shop.Originals.MoveAsync("sellers/4/copy.jpg", "sellers/4/moved.jpg", cancellationToken: Cancel);
        var jobs = new MillraceClient(new() { BaseUrl = server.Address }, server.Client).Jobs;
        var request = new JobRequest(new ImageTransform { Width = 240, Format = "webp" });
        var job = await jobs.SubmitAsync("original:///sellers/4/id.jpg", request, Cancel);
        return new()
        {
            ["photo"] = photo,
            ["small photo"] = small,
            ["replaced photo"] = replaced,
            ["job result"] = await jobs.DownloadAsync(await jobs.WaitAsync(job.Id, Cancel), cancellationToken: Cancel),
            ["cached result"] = await server.Client.GetByteArrayAsync(
                "/unsafe/w:260/f:webp/plain/original:///sellers/4/id.jpg", Cancel),
        };
    }

    private static List<string> FindOnDisk(Service server, Dictionary<string, byte[]> images)
    {
        var files = new DirectoryInfo(server.Data.Path).EnumerateFiles("*", SearchOption.AllDirectories)
            .Where(file => file.Length > 0).Select(file => File.ReadAllBytes(file.FullName)).ToList();
        return [.. images.Keys.Where(name => GetSamples(images[name]).Any(IsOnDisk))];

        bool IsOnDisk(byte[] sample) => files.Exists(file => file.AsSpan().IndexOf(sample) >= 0);
    }

    // Images share their headers, and a run of equal bytes occurs anywhere.
    private static IEnumerable<byte[]> GetSamples(byte[] image) => image.Chunk(Math.Max(512, image.Length / 40)).Skip(1)
        .Select(chunk => chunk.Take(SampleBytes).ToArray())
        .Where(sample => sample.Distinct().Count() > SampleBytes / 2);
}
