using System.Text.Json;
using ImageMagick;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Dialects;

public sealed class FaceUrlTests : IClassFixture<PathDialectServer>
{
    private readonly PathDialectServer _server;

    public FaceUrlTests(PathDialectServer server)
    {
        using var drawing = new MagickImage(Portraits.Svg(900, 600, (780, 150, 110)));
        (_server = server).AddFile("person.jpg", drawing.ToByteArray(MagickFormat.Jpeg));
    }

    // The face's share of the result's width, or 0 if the result shows no face.
    [Theory]
    [InlineData("/imgproxy/unsafe/rs:fill:200:300/g:obj:face/plain/local:///person.jpg", 0.28)]
    [InlineData("/imgproxy/unsafe/c:300:300:obj/plain/local:///person.jpg", 0.37)]
    [InlineData("/imgproxy/unsafe/rs:fill:200:300/plain/local:///person.jpg", 0)]
    [InlineData("/imgproxy/unsafe/bd:60:face/plain/local:///person.jpg", 0)]
    [InlineData("/unsafe/200x300/smart/person.jpg", 0.28)]
    [InlineData("/plain/unsafe/200x300/smart/person.jpg", 0)]
    [InlineData("/cdn-cgi/image/w=200,h=300,fit=cover,g=face/person.jpg", 0.28)]
    [InlineData("/cdn-cgi/image/w=200,h=300,fit=cover,g=face,zoom=1/person.jpg", 0.59)]
    public async Task ImageUrl_WithFaceOption_ShowsTheFace(string url, double expected)
    {
        var name = $"{Path.GetRandomFileName()}.jpg";
        _server.AddFile(name, await _server.GetBytesAsync(url));

        using var info = JsonDocument.Parse(
            await _server.GetBytesAsync("/imgproxy/info/unsafe/do:1/plain/local:///" + name));

        var faces = info.RootElement.GetProperty("objects").EnumerateArray().ToList();
        Assert.All(faces, face => Assert.Equal("face", face.GetProperty("class_name").GetString()));
        Assert.Equal(expected, faces.Sum(face => face.GetProperty("width").GetDouble()), 0.06);
    }

    [Theory]
    [InlineData("g:obj:cat")]
    [InlineData("bd:5:face:car")]
    [InlineData("ex:1:obj")]
    public async Task ImageUrl_WithAnotherClass_IsRejected(string option)
    {
        using var response = await _server.GetAsync($"/imgproxy/unsafe/{option}/plain/local:///person.jpg");

        Assert.Equal(404, (int)response.StatusCode);
    }
}
