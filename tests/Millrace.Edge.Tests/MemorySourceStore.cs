using System.Collections.Concurrent;
using Millrace.Core.Objects;

namespace Millrace.Edge.Tests;

/// <summary>An in-memory store of source images for <c>local://</c> URLs.</summary>
internal sealed class MemorySourceStore : ISourceStore
{
    public static readonly DateTimeOffset ModifiedAt = new(2026, 3, 1, 12, 0, 0, TimeSpan.Zero);

    private readonly ConcurrentDictionary<string, byte[]> _pictures = new();
    private int _opened;

    public MemorySourceStore() => this["/photo.png"] = FakeImages.Png();

    public string Scheme => "local://";

    /// <summary>The number of calls to <see cref="OpenAsync"/>.</summary>
    public int Opened => Volatile.Read(ref _opened);

    /// <summary>The exception that <see cref="OpenAsync"/> throws, or null to succeed.</summary>
    public IOException? Fault { get; set; }

    /// <summary>A task that <see cref="OpenAsync"/> awaits before returning.</summary>
    public Task Held { get; set; } = Task.CompletedTask;

    /// <summary>The headers of every image, as a bucket would report them.</summary>
    public (string? CacheControl, string? Encoding) Headers { get; set; }

    public byte[] this[string path]
    {
        set => _pictures[path] = value;
    }

    public async Task<SourceFile?> OpenAsync(
        string path, string within, string? knownVersion, CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _opened);
        if (Fault is { } fault) throw fault;
        await Held.WaitAsync(cancellationToken);
        if (!_pictures.TryGetValue(path, out var bytes)) return null;
        var version = System.Convert.ToHexString(System.Security.Cryptography.SHA256.HashData(bytes));
        return version == knownVersion
            ? SourceFile.NotModified(version)
            : new SourceFile(new MemoryStream(bytes), bytes.Length, version, ModifiedAt)
            {
                CacheControl = Headers.CacheControl,
                ContentEncoding = Headers.Encoding,
            };
    }
}
