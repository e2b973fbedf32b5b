using System.Buffers.Binary;
using System.Net.Http.Headers;

namespace Millrace.Edge.Tests;

/// <summary>
/// Builds test images and request bodies. Only the image headers are valid, because these tests never decode pixels.
/// </summary>
internal static class FakeImages
{
    /// <summary>Creates a PNG whose header has the given dimensions, padded to the given size in bytes.</summary>
    public static byte[] Png(int width = 40, int height = 30, int bytes = 200)
    {
        var picture = new byte[bytes];
        ReadOnlySpan<byte> start =
            [0x89, 0x50, 0x4E, 0x47, 0x0D, 0x0A, 0x1A, 0x0A, 0, 0, 0, 13, 0x49, 0x48, 0x44, 0x52];
        start.CopyTo(picture);
        BinaryPrimitives.WriteInt32BigEndian(picture.AsSpan(16), width);
        BinaryPrimitives.WriteInt32BigEndian(picture.AsSpan(20), height);
        ReadOnlySpan<byte> kind = [8, 2, 0, 0, 0];
        kind.CopyTo(picture.AsSpan(24));
        // A single IDAT chunk fills the file, except for its own 12 bytes of framing and the IEND chunk.
        ReadOnlySpan<byte> end = [0, 0, 0, 0, 0x49, 0x45, 0x4E, 0x44, 0xAE, 0x42, 0x60, 0x82];
        BinaryPrimitives.WriteInt32BigEndian(picture.AsSpan(33), bytes - 33 - 12 - end.Length);
        "IDAT"u8.CopyTo(picture.AsSpan(37));
        end.CopyTo(picture.AsSpan(bytes - end.Length));
        return picture;
    }

    /// <summary>Creates a GIF with the given number of well-formed frames that contain no pixel data.</summary>
    public static byte[] Gif(byte width, byte height, int frames)
    {
        byte[] frame = [0x2C, 0, 0, 0, 0, width, 0, height, 0, 0, 2, 0];
        var all = Enumerable.Repeat(frame, frames).SelectMany(each => each);
        return [.. "GIF89a"u8, width, 0, height, 0, 0, 0, 0, .. all, 0x3B];
    }

    public static ByteArrayContent Body(byte[]? picture = null, string? type = "application/octet-stream")
    {
        var content = new ByteArrayContent(picture ?? Png());
        content.Headers.ContentType = type is null ? null : MediaTypeHeaderValue.Parse(type);
        return content;
    }

    /// <summary>Creates a request body without a Content-Length.</summary>
    public static StreamContent Chunked(byte[] picture) => new(new LengthlessStream(picture));

    /// <summary>Creates a multipart form with the given fields.</summary>
    public static MultipartFormDataContent Form(params (string Name, byte[] Bytes)[] fields)
    {
        var form = new MultipartFormDataContent();
        foreach (var (name, bytes) in fields) form.Add(new ByteArrayContent(bytes), name, name + ".bin");
        return form;
    }

    private sealed class LengthlessStream(byte[] bytes) : MemoryStream(bytes)
    {
        public override bool CanSeek => false;
    }
}
