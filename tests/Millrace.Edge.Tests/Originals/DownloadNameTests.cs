using System.Net.Http.Headers;
using Millrace.Edge.Delivery.Responses;

namespace Millrace.Edge.Tests.Originals;

public sealed class DownloadNameTests
{
    [Theory]
    [InlineData("Invoice #12.png")]
    [InlineData("#1 fan.png")]
    [InlineData("Who is this? 2.png")]
    [InlineData("a%20b.png")]
    public async Task Get_OfAnOriginal_HasItsWholeName(string name)
    {
        await using var server = await OriginalsServer.StartAsync();
        await server.PutAsync(Uri.EscapeDataString(name), 1);

        var reply = await server.ViewAsync(Uri.EscapeDataString(name), "att:1");

        var header = ContentDispositionHeaderValue.Parse(reply.Header("Content-Disposition"));
        Assert.Equal(name, header.FileNameStar ?? header.FileName!.Trim('"'));
    }

    [Theory]
    [InlineData("v1.2 final", "v1.2 final.png")]
    [InlineData("v1.2", "v1.2.png")]
    [InlineData("jane.doe", "jane.doe.png")]
    [InlineData("v1.2.JPG", "v1.2.png")]
    public async Task Get_OfAnOriginalWithADot_LosesOnlyAnExtension(string name, string expected)
    {
        await using var server = await OriginalsServer.StartAsync();
        await server.PutAsync(Uri.EscapeDataString(name), 1);

        var reply = await server.ViewAsync(Uri.EscapeDataString(name), "att:1");

        Assert.Equal($"attachment; filename=\"{expected}\"", reply.Header("Content-Disposition"));
    }

    [Theory]
    [InlineData("https://example.com/a/Invoice%20%2312.jpg?b=c/d.jpg#e", "Invoice #12.jpg")]
    [InlineData("https://example.com?a/b", "image")]
    [InlineData("local:///a/Invoice #12.jpg", "Invoice #12.jpg")]
    [InlineData("local:///Who is this? a%20b.jpg", "Who is this? a%20b.jpg")]
    [InlineData("local:///a.jpg?v=1.2", "a.jpg")]
    [InlineData("s3://bucket/a#1.jpg?3/L4kq", "a#1.jpg")]
    [InlineData("original:///why?", "why?")]
    public void Get_OfAnySource_FollowsItsSyntax(string source, string name) =>
        Assert.Equal(name, SourceFileName.Get(source));
}
