using System.Buffers.Binary;
using System.Text;

namespace Millrace.Testing;

/// <summary>Images that must be rejected or that trigger a fault in the test kernel.</summary>
internal static class BadImage
{
    private const string FaultMarker = "MILLRACE-FAULT:";

    /// <summary>Returns a valid photograph that triggers the named fault in the test kernel.</summary>
    public static byte[] Faulty(string fault) =>
        [.. TestFiles.Photo("p16-fossa.jpg"), .. Encoding.ASCII.GetBytes(FaultMarker + fault)];

    /// <summary>
    /// Returns a faulty photograph with a different hash for each variant, so that earlier strikes do not apply.
    /// </summary>
    public static byte[] Faulty(string fault, byte variant) =>
        [.. TestFiles.Photo("p16-fossa.jpg"), variant, .. Encoding.ASCII.GetBytes(FaultMarker + fault)];

    public static byte[] Named(string name) => name switch
    {
        "empty" => [],
        "text" => "This is no image."u8.ToArray(),
        "xml" => "<feed xmlns=\"http://www.w3.org/2005/Atom\"/>"u8.ToArray(),
        "cut-jpeg" => Half(TestFiles.Photo("p16-fossa.jpg")),
        "cut-png" => Half(TestFiles.Photo("other/kodak23.png")),
        "cut-webp" => Half(TestFiles.Photo("other/sunset.webp")),
        "cut-avif" => Half(TestFiles.Photo("other/seeding.avif")),
        "wide-png" => WidePng(65_536, 65_536),
        _ => throw new ArgumentOutOfRangeException(nameof(name), name, null),
    };

    /// <summary>Returns a PNG whose header declares dimensions that do not match its pixel data.</summary>
    public static byte[] WidePng(int width, int height)
    {
        var png = TestFiles.Photo("other/kodak23.png");
        BinaryPrimitives.WriteInt32BigEndian(png.AsSpan(16), width);
        BinaryPrimitives.WriteInt32BigEndian(png.AsSpan(20), height);
        return png;
    }

    private static byte[] Half(byte[] image) => image[..(image.Length / 2)];
}
