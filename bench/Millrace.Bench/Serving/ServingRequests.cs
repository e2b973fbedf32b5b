using System.Buffers.Binary;
using NetVips;

namespace Millrace.Bench.Serving;

/// <summary>
/// The requests of the serving benchmark. Conversions use a tiny image, so that the servers are busy and not the
/// kernels. Disposal deletes the images.
/// </summary>
internal sealed class ServingRequests : IDisposable
{
    public const int SmallBytes = 2 * 1024;
    public const int LargeBytes = 256 * 1024;

    private const int TinyWidth = 48;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("millrace-bench-");
    private long _count;

    public ServingRequests(BenchPaths paths)
    {
        var photo = Photo.Jpegs(paths)[0].Bytes;
        using var tiny = Image.ThumbnailBuffer(photo, TinyWidth);
        Tiny = tiny.JpegsaveBuffer(keep: Enums.ForeignKeep.None);
        Sources = new Dictionary<string, byte[]> { ["photo.jpg"] = photo, ["tiny.jpg"] = Tiny };
        foreach (var (name, bytes) in Sources) File.WriteAllBytes(Path.Combine(Folder, name), bytes);
    }

    /// <summary>The directory from which the servers must read local sources.</summary>
    public string Folder => _folder.FullName;

    public byte[] Tiny { get; }

    /// <summary>The images by file name.</summary>
    public IReadOnlyDictionary<string, byte[]> Sources { get; }

    /// <summary>Returns the same URL each time.</summary>
    public static Uri GetCachedUrl(Uri server) => new(server, "/unsafe/w:330/plain/local:///photo.jpg");

    /// <summary>Returns the same URL each time. Its source needs no revalidation.</summary>
    /// <param name="origin">An nginx that serves the <see cref="Sources"/>.</param>
    public static Uri GetCachedUrl(Uri server, Uri origin) =>
        new(server, $"/unsafe/w:330/plain/{origin}photo.jpg%3Fexpires=1h");

    /// <summary>Returns a URL whose source is not cached either.</summary>
    public Uri CreateUncachedUrl(Uri server, Uri origin) =>
        new(server, FormattableString.Invariant($"/unsafe/w:32/plain/{origin}tiny.jpg%3F{GetNextNumber()}"));

    public Uri CreateUncachedUrl(Uri server) =>
        new(server, FormattableString.Invariant($"/unsafe/w:32/cb:{GetNextNumber()}/plain/local:///tiny.jpg"));

    /// <summary>Pads the tiny image to the given size. Every upload has another hash.</summary>
    public Photo CreateUpload(int bytes)
    {
        var padded = new byte[Math.Max(bytes, Tiny.Length + sizeof(long))];
        Tiny.CopyTo(padded, 0);
        BinaryPrimitives.WriteInt64LittleEndian(padded.AsSpan(^sizeof(long)), GetNextNumber());
        return new("upload.jpg", padded);
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private long GetNextNumber() => Interlocked.Increment(ref _count);
}
