using System.Buffers.Text;
using System.Text;
using Millrace.Edge.Tests.Delivery;
using Millrace.Edge.Tests.Dispatch;
using Millrace.Imaging.Conversions;
using Millrace.Testing;
using Millrace.Urls;

namespace Millrace.Edge.Tests.Http.Telemetry;

/// <summary>Tests the fields of event 3090 that say which image failed, for which client and on which worker.</summary>
public sealed class RequestDetailsTests
{
    private const string Setting = "Telemetry:RequestDetails";
    private const string Hidden = "client -, source -";

    [Theory]
    [InlineData(null, Hidden, Hidden)]
    [InlineData("Failures", Hidden, "client 127.0.0.1, source local:///none.png")]
    [InlineData("All", "client 127.0.0.1, source local:///photo.png", "client 127.0.0.1, source local:///none.png")]
    public async Task SourceAndClient_AreLoggedAsTheSettingSelects(string? setting, string success, string failure)
    {
        await using var server = await ImageUrlServer.StartAsync(setting is null ? [] : [(Setting, setting)]);

        Assert.EndsWith(success, await GetLineAsync(server, "/unsafe/w:5/plain/local:///photo.png"));
        Assert.EndsWith(failure, await GetLineAsync(server, "/unsafe/w:5/plain/local:///none.png"));
    }

    [Fact]
    public async Task MissingSource_IsLoggedAlthoughTheFallbackIsServed()
    {
        await using var server = await ImageUrlServer.StartAsync(
            (Setting, "Failures"), ("Telemetry:SuccessShare", "0"), ("Pictures:Fallback", "local:///photo.png"));

        var line = await GetLineAsync(server, "/unsafe/w:5/plain/local:///none.png");

        Assert.Contains(" 200 fallback;", line, StringComparison.Ordinal);
        Assert.EndsWith("source local:///none.png", line);
    }

    [Theory]
    [InlineData("ftp://ann:hunter2@shop.example/a@2x.png?sig=hunter2#hunter2", "ftp://shop.example/a@2x.png")]
    [InlineData("ftp://ann:hun/ter?2@shop.example/a.png", "ftp://shop.example/a.png")]
    [InlineData("ftp://ann:hun@ter2@shop.example:21/a.png", "ftp://shop.example:21/a.png")]
    [InlineData("ftp://[::1]:21/a@2x.png", "ftp://[::1]:21/a@2x.png")]
    [InlineData("ftp://shop.example/a.png%3fsig=hunter2", "ftp://shop.example/a.png")]
    [InlineData("local:///caf\u00e9 {0}\u0085\u2028\u202e.png", "local:///caf\u00e9 {0}%C2%85%E2%80%A8%E2%80%AE.png")]
    public async Task Source_IsLoggedAsOneLineWithoutSecrets(string source, string logged)
    {
        await using var server = await ImageUrlServer.StartAsync((Setting, "All"));

        Assert.EndsWith("source " + logged, await GetLineAsync(server, "/unsafe/w:5/" + Encode(source)));
    }

    [Fact]
    public async Task LongSource_KeepsItsStartAndItsFileName()
    {
        await using var server = await ImageUrlServer.StartAsync((Setting, "All"));

        var line = await GetLineAsync(server, "/unsafe/w:5/" + Encode($"local:///{new string('a', 2000)}/shoe.png"));

        Assert.Matches("source local:///a{141}…a{141}/shoe.png$", line);
    }

    [Theory]
    [InlineData("/unsafe/w:5/enc/")]
    [InlineData("/info/unsafe/enc/")]
    public async Task EncryptedSource_IsNotLoggedInClear(string start)
    {
        var key = SourceKey.Parse("000102030405060708090a0b0c0d0e0f")!;
        await using var server = await ImageUrlServer.StartAsync(
            Converters.Echo, ImageUrlServer.With(new ImageUrlRules { SourceKey = key }), (Setting, "All"));

        var line = await GetLineAsync(server, start + key.Encrypt("local:///secret.png", new byte[16]));

        Assert.Contains(" 404 ", line, StringComparison.Ordinal);
        Assert.EndsWith("source (encrypted)", line);
    }

    [Theory]
    [InlineData("Root=1-67891233-abcdef_0.1;Self=1", true)]
    [InlineData("two words", false)]
    [InlineData("<b>", false)]
    [InlineData(null, false)]
    public async Task RequestId_IsEchoedAndLoggedOnlyIfItIsAShortToken(string? id, bool isAccepted)
    {
        id ??= new string('a', 129);
        await using var server = await EdgeServer.StartAsync((_, _) => throw new InvalidOperationException("a bug"));

        using var response = await server.ConvertAsync("", null, ("X-Request-ID", id));

        response.Headers.TryGetValues("X-Request-ID", out var echoed);
        Assert.Equal(isAccepted ? id : null, echoed?.Single());
        var line = await FindLineAsync(server, response);
        Assert.Contains($"request ID {(isAccepted ? id : "-")},", line, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/v1/originals/none.jpg")]
    [InlineData("/v1/sources:convert?source=original:///none.jpg")]
    public async Task MissingOriginal_IsLoggedByTheApiToo(string url)
    {
        await using var server = await JobServer.StartAsync(settings: (Setting, "Failures"));

        using var response = await server.GetAsync(url);

        await Wait.UntilAsync(() => server.Log.All.Any(line => IsEntryOf(response, line.Text)), "it is logged");
        var entry = server.Log.All.Single(line => IsEntryOf(response, line.Text));
        Assert.EndsWith("source original:///none.jpg", entry.Text.TrimEnd());
    }

    [Fact]
    public async Task Conversion_NamesItsWorker()
    {
        await using var edge = await DispatchServer.StartAsync(isEmbedded: true);
        var posting = edge.ConvertAsync();
        var ticket = await edge.Queue.TakeAsync();
        using var claim = await edge.Link.FetchAsync(ticket, Cancel);

        await edge.Link.DeliverAsync(ticket, ConversionOutcome.From(ConversionFailure.TooManyPixels, "large"), Cancel);
        using var response = await posting;

        await Wait.UntilAsync(() => edge.Log.All.Any(line => IsEntryOf(response, line.Text)), "the request is logged");
        var entry = edge.Log.All.Single(line => IsEntryOf(response, line.Text));
        Assert.Contains("worker here,", entry.Text, StringComparison.Ordinal);
    }

    private static string Encode(string source) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(source));

    private static async Task<string> GetLineAsync(ImageUrlServer server, string path)
    {
        using var response = await server.GetAsync(path);
        return await FindLineAsync(server.Edge, response);
    }

    private static async Task<string> FindLineAsync(EdgeServer server, HttpResponseMessage response)
    {
        await server.WaitUntilIdleAsync();
        return Assert.Single(server.Log.All, line => IsEntryOf(response, line.Text)).Text.TrimEnd();
    }

    private static bool IsEntryOf(HttpResponseMessage response, string line) => line.StartsWith(
        "3090 Request " + response.Headers.GetValues("Millrace-Job").Single(), StringComparison.Ordinal);
}
