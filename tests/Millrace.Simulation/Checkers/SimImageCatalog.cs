using System.Security.Cryptography;
using Millrace.Imaging.Formats;

namespace Millrace.Simulation.Checkers;

/// <summary>The effect of an image on the kernel that decodes it.</summary>
internal enum SimImageKind
{
    Harmless,

    /// <summary>Crashes the kernel.</summary>
    Crashes,

    /// <summary>Keeps the kernel busy until the deadline kills it.</summary>
    Spins,

    /// <summary>Hangs the kernel without using the CPU.</summary>
    Hangs,

    /// <summary>Crashes the whole worker.</summary>
    KillsWorker,

    /// <summary>Crashes the whole worker on every second attempt.</summary>
    KillsWorkerByTurns,
}

/// <summary>A simulated image, represented by a few bytes.</summary>
internal sealed class SimImage
{
    public SimImage(int number, SimImageKind kind, bool isSequential)
    {
        (Kind, IsSequential) = (kind, isSequential);
        Bytes = BitConverter.GetBytes(number);
        Hash = Convert.ToHexStringLower(SHA256.HashData(Bytes));
    }

    public static ImageHeader Header { get; } = new(ImageFormat.Jpeg, 1000, 1000);

    public SimImageKind Kind { get; }

    /// <summary>Whether copies of the image are sent sequentially.</summary>
    public bool IsSequential { get; }

    public byte[] Bytes { get; }

    public string Hash { get; }

    /// <summary>The expected conversion result.</summary>
    public byte[] ExpectedResult => [.. Bytes, 0xFF];

    /// <summary>The number of conversion attempts.</summary>
    public int Attempts { get; set; }

    /// <summary>The number of kernels that faults interrupted while they were converting this image.</summary>
    public int Interruptions { get; set; }
}

/// <summary>All images of a simulated region, with lookup by content or hash.</summary>
internal sealed class SimImageCatalog
{
    private readonly List<SimImage> _all = [];

    public SimImage Add(SimImageKind kind, bool isSequential = false)
    {
        _all.Add(new SimImage(_all.Count, kind, isSequential));
        return _all[^1];
    }

    public IReadOnlyList<SimImage> All => _all;

    public SimImage Find(ReadOnlySpan<byte> bytes) => _all[BitConverter.ToInt32(bytes)];

    public SimImage Find(string hash) => _all.First(image => image.Hash == hash);
}
