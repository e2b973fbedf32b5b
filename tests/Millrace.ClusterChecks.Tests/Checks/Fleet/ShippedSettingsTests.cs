using Millrace.ClusterChecks.Checks.Fleet;

namespace Millrace.ClusterChecks.Tests.Checks.Fleet;

public sealed class ShippedSettingsTests
{
    private const string Shipped = """
        // A comment.
        { "Storage": { "S3": { "Endpoint": "https://s3.example.com", "Bucket": "b" } }, "Folder": "/var/a", "Max": 1 }
        """;

    [Fact]
    public void Localize_ChangesOnlyPathsAndUrls()
    {
        var settings = ShippedSettings.Localize(
            Shipped, "/run", new Dictionary<string, Uri> { ["S3"] = new("http://127.0.0.1:1") });

        Assert.Equal(
            """{"Storage":{"S3":{"Endpoint":"http://127.0.0.1:1/","Bucket":"b"}},"Folder":"/run/var/a","Max":1}""",
            settings.ToJsonString());
    }

    [Fact]
    public void Localize_WithAUrlThatHasNoReplacement_Throws() => Assert.Throws<InvalidOperationException>(
        () => ShippedSettings.Localize(Shipped, "/run", new Dictionary<string, Uri>()));
}
