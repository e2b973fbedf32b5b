using System.Text.Json;
using System.Text.Json.Nodes;
using System.Threading.Channels;
using Millrace.Client;
using Millrace.Engines;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Commands.Tests.StoredOriginals;

/// <summary>Tests prepared sizes and upload events with real kernels, a disk cache and a webhook sender.</summary>
public sealed class PrepareTests : IAsyncLifetime
{
    private const string Secret = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";

    private readonly Channel<JsonNode> _events = Channel.CreateUnbounded<JsonNode>();
    private StubServer _receiver = null!;
    private Service _service = null!;

    public async ValueTask InitializeAsync()
    {
        _receiver = await StubServer.StartAsync(
            async context => _events.Writer.TryWrite((await JsonNode.ParseAsync(context.Request.Body))!));
        var endpoint = new { Tenant = "open", Name = "app", Url = $"{_receiver.Address}", Secrets = new[] { Secret } };
        _service = await Service.StartAsync(["--kernels", "1"], JsonSerializer.Serialize(new
        {
            Outbound = new { AllowHttp = true, AllowedNetworks = (string[])["127.0.0.1/32"] },
            Webhooks = new { Endpoints = new[] { endpoint } },
        }));
    }

    public async ValueTask DisposeAsync()
    {
        await _service.DisposeAsync();
        await _receiver.DisposeAsync();
    }

    [Fact]
    public async Task Upload_SendsTheDisplayedSizeAndAThumbhash_AndItsUrlsHitWithTheUsualBytes()
    {
        var client = new MillraceClient(new() { BaseUrl = _service.Address });
        var signed = await client.Originals.CreateUploadUrlAsync(
            "a.jpg", new() { Webhook = "app", Context = new() { ["listing"] = 7 }, Prepare = ["w:60/f:auto"] }, Cancel);

        var original = await client.Originals.UploadToUrlAsync(signed.Url, new MemoryStream(CreateSideways()), Cancel);
        var data = (await _events.Reader.ReadAsync(Cancel).AsTask().Within())["data"]!;

        var info = await client.InfoAsync(original.Source, "thumbhash=1", Cancel);
        Assert.Equal((original.Width, original.Height), (info.Width, info.Height));
        Assert.Equal((int)info.Metadata["height"]!, (int)data["width"]!);
        Assert.Equal((string?)info.Metadata["thumbhash"], (string)data["thumbhash"]!);
        Assert.Equal(7, (int)data["context"]!["listing"]!);
        Assert.Equal(
            """[{"options":"w:60/f:auto","formats":["jpeg","webp"]}]""", data["prepared"]!.ToJsonString());
        foreach (var accept in (string[])["*/*", "image/webp", "image/avif,image/webp"])
        {
            var prepared = await ViewAsync("w:60/f:auto", "a.jpg", accept);
            var converted = await ViewAsync("w:60/f:auto/ct:other", "a.jpg", accept);
            Assert.Equal(("hit", "fwd=miss"), (prepared.Status, converted.Status));
            Assert.Equal(converted.ETag, prepared.ETag);
        }
    }

    [Fact]
    public async Task Command_ShowsTheConversionsAndAsks_AndThenEveryUrlHits()
    {
        using var shop = new Shop(_service.Address, "open");
        await shop.StoreAsync("shoes/a.jpg", "shoes/b.jpg", "bags/c.jpg");
        string[] command = ["prepare", "--prefix", "shoes/", "w:40", "w:50/f:webp"];

        Assert.Contains("needs 4 conversions", await shop.RunAsync(1, command));
        Assert.Contains("needs 4 conversions", await shop.RunOnTerminalAsync(1, "n", command));
        Assert.Contains("w:wide", await shop.RunAsync(1, [.. command, "w:wide", "--yes"]));
        Assert.Contains("needs 4 conversions", await shop.RunOnTerminalAsync(0, "y", command));

        Assert.Contains("needs 0 conversions", await shop.RunAsync(0, command));
        Assert.Equal("hit", (await ViewAsync("w:50/f:webp", "shoes/b.jpg")).Status);
        Assert.Equal("fwd=miss", (await ViewAsync("w:40", "bags/c.jpg")).Status);
        var old = shop.Originals.ListModifiedAsync("", null, DateTimeOffset.UnixEpoch, Cancel);
        Assert.Empty(await old.ToListAsync(Cancel));
    }

    // Inserts an EXIF block with the orientation 6 after the start marker.
    private static byte[] CreateSideways()
    {
        var exif = System.Convert.FromHexString(
            "FFE100224578696600004D4D002A00000008000101120003000000010006000000000000");
        return [0xFF, 0xD8, .. exif, .. TestFiles.Photo("p16-fossa.jpg").AsSpan(2)];
    }

    private async Task<(string Status, string ETag)> ViewAsync(string options, string path, string accept = "*/*")
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"/unsafe/{options}/plain/original:///{path}");
        request.Headers.Accept.ParseAdd(accept);
        using var response = (await _service.Client.SendAsync(request, Cancel)).EnsureSuccessStatusCode();
        return (response.Headers.GetValues("Cache-Status").Single().Split("; ")[1], response.Headers.ETag!.Tag);
    }
}
