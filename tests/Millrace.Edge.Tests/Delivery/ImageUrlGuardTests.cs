using System.Buffers.Text;
using System.Net;
using System.Text;
using Millrace.Engines;
using Millrace.Urls;

namespace Millrace.Edge.Tests.Delivery;

/// <summary>Tests image URLs that are crafted to leak information or to reach sources that are not allowed.</summary>
public sealed class ImageUrlGuardTests
{
    private const string Key = "000102030405060708090a0b0c0d0e0f";

    [Fact]
    public async Task Get_EncryptedSourceWithInvalidSignature_RevealsNothing()
    {
        var key = SourceKey.Parse(Key)!;
        await using var server = await ImageUrlServer.StartAsync(
            Converters.Echo, ImageUrlServer.With(new ImageUrlRules { SourceKey = key }),
            ("Pictures:SigningPairs:0:Key", Key), ("Pictures:SigningPairs:0:Salt", Key));
        var whole = key.Encrypt("local:///photo.png", new byte[16]);
        var broken = Base64Url.EncodeToString(new byte[32]);

        using var ofWhole = await server.GetAsync($"/forged/w:5/enc/{whole}");
        using var ofBroken = await server.GetAsync($"/forged/w:5/enc/{broken}");

        await ofWhole.ProblemAsync(403, "signature-invalid");
        await ofBroken.ProblemAsync(403, "signature-invalid");
    }

    [Theory]
    [InlineData("http://*.example.org/", "http://127.0.0.1:{0}?.example.org/a.png")]
    [InlineData("http://127.0.0.1:{0}/public/", "http://127.0.0.1:{0}/public/../a.png")]
    [InlineData("http://127.0.0.1:{0}/public/", "http://127.0.0.1:{0}/public/%2e%2e/a.png")]
    [InlineData("local:///public/", "local:///public/../photo.png")]
    [InlineData("local:///public/", "local:///public/..")]
    public async Task Get_SourceThatOnlyAppearsAllowed_IsRejected(string allowed, string source)
    {
        var asked = 0;
        await using var origin = await StubServer.StartAsync(context =>
        {
            asked++;
            return context.Response.Body.WriteAsync(FakeImages.Png()).AsTask();
        });
        await using var server = await ImageUrlServer.StartAsync(
            ("Pictures:Sources:Allowed:0", origin.WithPort(allowed)));
        server.Originals["/public/../photo.png"] = FakeImages.Png();
        server.Originals["/public/.."] = FakeImages.Png();

        using var answer = await server.GetAsync(Encoded(origin.WithPort(source)));

        await answer.ProblemAsync(404, "source-refused");
        Assert.Equal(0, asked + server.Originals.Opened);
    }

    [Theory]
    [InlineData("/Müller und Söhne.png", "/M%C3%BCller%20und%20S%C3%B6hne.png")]
    [InlineData("/Mu\u0308ller.png?größe=1", "/Mu%CC%88ller.png?gr%C3%B6%C3%9Fe=1")]
    [InlineData("/100%.png", "/100%25.png")]
    [InlineData("/a%20b%2Fc.png", "/a%20b%2Fc.png")]
    public async Task Get_WebSourceWithSpecialCharacters_RequestsEncodedUrl(string name, string target)
    {
        var asked = "";
        await using var origin = await StubServer.StartAsync(context =>
        {
            asked = context.Features.Get<Microsoft.AspNetCore.Http.Features.IHttpRequestFeature>()!.RawTarget;
            return context.Response.Body.WriteAsync(FakeImages.Png()).AsTask();
        });
        await using var server = await ImageUrlServer.StartAsync(
            ("Pictures:Sources:Allowed:0", origin.WithPort("http://127.0.0.1:{0}/")));

        using var answer = await server.GetAsync(Encoded(origin.WithPort("http://127.0.0.1:{0}") + name));

        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        Assert.Equal(target, asked);
    }

    private static string Encoded(string source) =>
        "/unsafe/w:5/" + Base64Url.EncodeToString(Encoding.UTF8.GetBytes(source));
}
