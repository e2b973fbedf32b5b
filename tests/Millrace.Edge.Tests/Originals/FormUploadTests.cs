using static Millrace.Edge.Tests.Originals.OriginalsServer;

namespace Millrace.Edge.Tests.Originals;

public sealed class FormUploadTests
{
    // A field with an asterisk has the image and a file name, one with a plus sign only the image, and others text.
    [Theory]
    [InlineData("POST", "relativePath name type file*", "201")]
    [InlineData("POST", "file file* watermark", "201")]
    [InlineData("PUT", "files[]* file", "201")]
    [InlineData("PUT", "name file+", "201")]
    [InlineData("POST", "a* b*", "400 bad-multipart")]
    [InlineData("POST", "name", "400 bad-multipart")]
    public async Task Form_WithOneFileUnderAnyName_IsStored(string method, string fields, string outcome)
    {
        await using var server = await StartAsync();
        var url = await server.SignAsync(new { path = "a", bytesMax = 200 });
        using var form = new MultipartFormDataContent();
        foreach (var field in fields.Split(' '))
        {
            if (field[^1] == '*') form.Add(Image(7), field[..^1], "photo.png");
            else form.Add(field[^1] == '+' ? Image(7) : new StringContent("{}"), field.TrimEnd('+'));
        }

        var reply = await server.SendAnonymouslyAsync(method, url, form);

        var stored = await server.SendAsync("GET", "/v1/originals/a");
        Assert.Equal((outcome, outcome == "201"), (reply.Outcome, stored.Body.SequenceEqual(FakeImages.Png(7))));
    }

    [Theory]
    [InlineData(5_000, 0)]
    [InlineData(5, 20)]
    public async Task Form_WithOversizedPartHeaders_NamesThem(int nameLength, int headers)
    {
        await using var server = await StartAsync();
        var image = Image(7);
        for (var number = 0; number < headers; number++) image.Headers.Add($"X-{number}", "a");
        using var form = new MultipartFormDataContent { { image, "file", new string('a', nameLength) } };

        var reply = await server.SendAnonymouslyAsync("POST", await server.SignAsync(new { path = "a" }), form);

        Assert.Equal("400 bad-multipart", reply.Outcome);
        Assert.Contains("file name", reply.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("https://img.example.com", "https://img.example.com/v1/signed-uploads")]
    [InlineData("http://example.com:81/images/", "http://example.com:81/images/v1/signed-uploads")]
    [InlineData("img.example.com", "400 bad-parameter")]
    [InlineData("https://img.example.com/?a", "400 bad-parameter")]
    public async Task Sign_WithABaseUrl_StartsTheUrlWithIt(string baseUrl, string expected)
    {
        await using var server = await StartAsync();

        var request = JsonContent.Create(new { path = "a", baseUrl });
        var reply = await server.SendAsync("POST", "/v1/originals:sign-upload", request);

        var outcome = reply.Status == 200 ? $"{reply.Json().GetProperty("url")}" : reply.Outcome;
        Assert.Equal(expected, outcome.Split('?')[0]);
    }
}
