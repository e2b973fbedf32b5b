using System.Security.Cryptography;
using Millrace.Imaging.Formats;

namespace Millrace.Simulation.Ports;

/// <summary>The effect of an image on the kernel that decodes it.</summary>
internal enum PictureKind
{
    Harmless,

    /// <summary>Crashes the kernel.</summary>
    Crashes,

    /// <summary>Hangs the kernel until the deadline kills it.</summary>
    Hangs,

    /// <summary>Crashes the whole worker.</summary>
    KillsWorker,

    /// <summary>Crashes the whole worker on every second attempt.</summary>
    KillsWorkerByTurns,
}

/// <summary>A simulated image, represented by a few bytes.</summary>
internal sealed class Picture
{
    public Picture(int number, PictureKind kind, bool isSequential)
    {
        (Kind, InTurn) = (kind, isSequential);
        Bytes = BitConverter.GetBytes(number);
        Hash = Convert.ToHexStringLower(SHA256.HashData(Bytes));
    }

    public static ImageHeader Header { get; } = new(ImageFormat.Jpeg, 1000, 1000);

    public PictureKind Kind { get; }

    /// <summary>Whether copies of the image are sent sequentially.</summary>
    public bool InTurn { get; }

    public byte[] Bytes { get; }

    public string Hash { get; }

    /// <summary>The expected conversion result.</summary>
    public byte[] Made => [.. Bytes, 0xFF];

    /// <summary>The number of conversion attempts.</summary>
    public int Tries { get; set; }

    /// <summary>The number of kernels that fault injection killed while they were converting this image.</summary>
    public int Blamed { get; set; }
}

/// <summary>All images of a simulated region, with lookup by content or hash.</summary>
internal sealed class Pictures
{
    private readonly List<Picture> _all = [];

    public Picture Add(PictureKind kind, bool isSequential = false)
    {
        _all.Add(new Picture(_all.Count, kind, isSequential));
        return _all[^1];
    }

    public IReadOnlyList<Picture> All => _all;

    public Picture Find(ReadOnlySpan<byte> bytes) => _all[BitConverter.ToInt32(bytes)];

    public Picture Find(string hash) => _all.First(image => image.Hash == hash);
}
