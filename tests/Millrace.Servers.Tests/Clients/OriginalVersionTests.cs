using Millrace.Client;

namespace Millrace.Servers.Tests.Clients;

public sealed class OriginalVersionTests
{
    // The TypeScript client's test expects the same values.
    [Fact]
    [Trait("Suite", "quick")]
    public void Version_ChangesWithTheContentAndTheFocalPoint()
    {
        var original = new Original
        {
            Path = "a.jpg",
            Source = "original:///a.jpg",
            ETag = "\"1\"",
            Sha256 = string.Concat(Enumerable.Repeat("0123456789abcdef", 4)),
            ContentType = "image/jpeg",
        };

        Assert.Equal("0123456789abcdef", original.Version);
        Assert.Equal("0123456789abcdef-0.3000-1.0000", (original with { FocalPoint = new(0.3, 1) }).Version);
    }
}
