using Millrace.Imaging.Text;

namespace Millrace.Imaging.Tests.Text;

public sealed class PercentEncodingTests
{
    [Theory]
    [InlineData("a+b%20c%2Fd", "a+b c/d")]
    [InlineData("%2525%252F", "%25%2F")]
    [InlineData("é%c3%A9%F0%9F%98%80", "éé😀")]
    [InlineData("%00%E2%80%AE%EF%BF%BD", "\0\u202E\uFFFD")]
    [InlineData("100%", null)]
    [InlineData("%2", null)]
    [InlineData("%%25", null)]
    [InlineData("%u00E9", null)]
    [InlineData("%E9", null)]
    [InlineData("%C3%25", null)]
    [InlineData("%C3%A9%A9", null)]
    [InlineData("%C0%AF", null)]
    [InlineData("%ED%A0%80", null)]
    public void Decode_AcceptsOnlyEscapesOfUtf8(string text, string? expected) =>
        Assert.Equal(expected, PercentEncoding.Decode(text));
}
