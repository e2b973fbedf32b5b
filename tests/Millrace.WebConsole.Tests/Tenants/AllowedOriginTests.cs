using Millrace.WebConsole.Account;

namespace Millrace.WebConsole.Tests.Tenants;

public sealed class AllowedOriginTests
{
    [Theory]
    [InlineData(" Example.com ", "https://example.com")]
    [InlineData("http://*.example.com:8080/", "http://*.example.com:8080")]
    [InlineData("https://example.com:443", "https://example.com")]
    [InlineData("https://bücher.example", "https://xn--bcher-kva.example")]
    [InlineData("https://a\u05D0.example", null)]
    [InlineData("https://example.com/photos", null)]
    [InlineData("http://127.0.0.1", null)]
    [InlineData("ftp://example.com", null)]
    [InlineData("https://user@example.com", null)]
    public void Parse_AcceptsOnlyOrigins(string text, string? expected) =>
        Assert.Equal(expected, AllowedOrigin.Parse(text)?.Describe());
}
