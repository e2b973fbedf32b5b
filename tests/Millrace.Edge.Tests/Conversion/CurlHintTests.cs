using System.Net.Http.Headers;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Tests.Conversion;

/// <summary>Tests error messages for curl users: the hint about <c>curl -d</c>, and unescaped quotes.</summary>
public sealed class CurlHintTests
{
    [Theory]
    [InlineData("application/x-www-form-urlencoded", true)]
    [InlineData("application/octet-stream", false)]
    public async Task Post_FormEncodedBody_SuggestsDataBinary(string type, bool isTold)
    {
        await using var server = await EdgeServer.StartAsync();
        using var body = new StringContent("photo.jpg");
        body.Headers.ContentType = new MediaTypeHeaderValue(type);

        var response = await server.Client.PostAsync(
            EdgeServer.ConvertPath, body, TestContext.Current.CancellationToken);

        var problem = await response.ProblemAsync(415, "unsupported-format");
        Assert.Equal(isTold, problem.Detail().Contains("--data-binary", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(ConversionFailure.UnsupportedFormat, 415, "unsupported-format")]
    [InlineData(ConversionFailure.WatermarkUnreadable, 422, "watermark-unreadable")]
    public async Task Post_OfAnImageWithMissingContent_GetsNoFurtherAdvice(
        ConversionFailure failure, int status, string code)
    {
        const string Reason = "A feature is missing. With on-damage=keep, the incomplete image is returned.";
        await using var server = await EdgeServer.StartAsync(Converters.Failing(failure, Reason));
        using var body = new StringContent("<svg xmlns='http://www.w3.org/2000/svg'/>");
        body.Headers.ContentType = new MediaTypeHeaderValue("application/x-www-form-urlencoded");

        var response = await server.ConvertAsync("", body);

        Assert.Equal(Reason, (await response.ProblemAsync(status, code)).Detail());
    }

    [Fact]
    public async Task Post_WhenRejected_DoesNotEscapeQuotes()
    {
        await using var server = await EdgeServer.StartAsync();

        var response = await server.ConvertAsync("?widht=20");

        Assert.Contains("Did you mean 'width'?", await response.TextAsync(), StringComparison.Ordinal);
    }
}
