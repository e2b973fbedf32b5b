using System.Text;
using ImageMagick;

namespace Millrace.Servers.Tests.Imgproxy;

/// <summary>A complete HTTP response.</summary>
internal sealed record Reply(int Status, IReadOnlyDictionary<string, string> Headers, byte[] Body)
{
    public string Text => Encoding.UTF8.GetString(Body);

    /// <summary>The status, format and size as ImageMagick sees them, for example "200 Jpeg 30x20".</summary>
    public string Image
    {
        get
        {
            Assert.True(Headers["Content-Type"].StartsWith("image/", StringComparison.Ordinal), Text);
            using var frames = new MagickImageCollection(Body);
            return $"{Status} {frames[0].Format} {frames[0].Width}x{frames[0].Height}"
                + (frames.Count > 1 ? " animated" : "");
        }
    }
}
