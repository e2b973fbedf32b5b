using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Razor.TagHelpers;
using Millrace.Client;
using Millrace.Client.AspNetCore;

namespace Millrace.Servers.Tests.Clients;

/// <summary>Tests the .NET client's image URLs, tag helper and webhook verification.</summary>
public sealed class ClientSignatureTests
{
    private const string BaseUrl = "https://images.example.com/base";
    private const string Source = "local:///photo.jpg";
    private const string Encoded = "bG9jYWw6Ly8vcGhvdG8uanBn";
    private const string Body = """{"type":"job.failed","timestamp":"2030-01-01T00:00:00.000Z","data":{}}""";
    private static readonly byte[] WebhookKey = "a key for the webhook tests"u8.ToArray();
    private static readonly ImageUrlBuilder Unsigned = new(new() { BaseUrl = new Uri(BaseUrl) });

    [Theory]
    [InlineData(32, "aHEWPMTLxyzYX_NHxAIHdWEsKxKsqIRf0ZshbbsIFRc")]
    [InlineData(6, "aHEWPMTL")]
    public void Build_WithAPair_HasTheSignatureThatOpenSslComputes(int size, string signature)
    {
        var options = new MillraceOptions { ImageBaseUrl = new Uri(BaseUrl), Tenant = "t-1", SignatureSize = size };
        (options.SigningKey, options.SigningSalt) = ("736563726574", "68656c6c6f");

        var url = new ImageUrlBuilder(options).Build(Source, new() { Width = 300 });

        Assert.Equal($"{BaseUrl}/t/t-1/{signature}/w:300/{Encoded}", url);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("abc")]
    [InlineData("zz")]
    public void Constructor_WithAMissingOrMalformedKey_Throws(string? key) => Assert.Throws<ArgumentException>(
        () => new ImageUrlBuilder(new() { BaseUrl = new Uri(BaseUrl), SigningKey = key, SigningSalt = "00" }));

    [Fact]
    public void Build_WithSeparatorsInText_EscapesThem() => Assert.Equal(
        $"{BaseUrl}/unsafe/cb:a%2Fw%3A9%2C%20%C3%A9%27/fn:a%20b%2Fc%25/g:sm/{Encoded}",
        Unsigned.Build(Source, new() { Version = "\"a/w:9, é'\"", Extra = "/fn:a b%2Fc%/g:sm" }));

    [Fact]
    public void TagHelper_WithASizeAndWidths_KeepsTheAspectRatio()
    {
        var tag = new MillraceImageTag(Unsigned) { Source = Source, Widths = "100, 250,100", Fit = ImageFit.Cover };
        (tag.Width, tag.Height) = (400, 300);
        var context = new TagHelperContext([new("millrace-fit", tag.Fit)], new Dictionary<object, object>(), "id");
        var output = new TagHelperOutput("img", [], (_, _) => throw new InvalidOperationException());

        tag.Process(context, output);

        static string Url(string size) => $"{BaseUrl}/unsafe/rt:fill/{size}/{Encoded}";
        Assert.Equal(Url("w:400/h:300"), output.Attributes["src"].Value);
        Assert.Equal($"{Url("w:100/h:75")} 100w, {Url("w:250/h:188")} 250w", output.Attributes["srcset"].Value);
        tag.Widths = "100w";
        Assert.Throws<FormatException>(() => tag.Process(context, output));
    }

    [Theory]
    [InlineData(0, "msg_1", Body, true)]
    [InlineData(900, "msg_1", Body, false)]
    [InlineData(-900, "msg_1", Body, false)]
    [InlineData(0, "msg_2", Body, false)]
    [InlineData(0, null, Body, false)]
    [InlineData(0, "msg_1", Body + " ", false)]
    public void TryVerify_AcceptsOnlyRecentUnchangedMessages(int ageSeconds, string? id, string body, bool isValid)
    {
        var timestamp = $"{TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() - ageSeconds}";
        var hash = HMACSHA256.HashData(WebhookKey, Encoding.UTF8.GetBytes($"msg_1.{timestamp}.{Body}"));
        var headers = new Dictionary<string, string?>
        {
            ["webhook-id"] = id,
            ["webhook-timestamp"] = timestamp,
            ["webhook-signature"] = $"v1,! v1,AAAA v1,{System.Convert.ToBase64String(hash)}",
        };
        var verifier = new WebhookVerifier("whsec_" + System.Convert.ToBase64String(WebhookKey));

        var accepted = verifier.TryVerify(name => headers[name], Encoding.UTF8.GetBytes(body), out var message);

        Assert.Equal((isValid, isValid ? "job.failed" : null), (accepted, message?.Type));
    }
}
