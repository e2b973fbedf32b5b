using System.Collections.Concurrent;
using Millrace.Core.Objects;

namespace Millrace.Edge.Tests.Delivery;

/// <summary>Pictures of the operator's own, in memory.</summary>
internal sealed class MemoryOriginals : IOriginalStore
{
    public static readonly DateTimeOffset ModifiedAt = new(2026, 3, 1, 12, 0, 0, TimeSpan.Zero);

    private readonly ConcurrentDictionary<string, byte[]> _pictures = new();
    private int _opened;

    public MemoryOriginals() => this["/photo.png"] = Pictures.Png();

    public string Scheme => "local://";

    /// <summary>How often one was opened.</summary>
    public int Opened => Volatile.Read(ref _opened);

    /// <summary>What every opening ends with; null: it does not.</summary>
    public IOException? Fault { get; set; }

    /// <summary>What every opening waits for.</summary>
    public Task Held { get; set; } = Task.CompletedTask;

    public byte[] this[string path]
    {
        set => _pictures[path] = value;
    }

    public async Task<Original?> OpenAsync(string path, string within, CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _opened);
        if (Fault is { } fault) throw fault;
        await Held.WaitAsync(cancellationToken);
        return _pictures.TryGetValue(path, out var bytes)
            ? new Original(new MemoryStream(bytes), bytes.Length, System.Convert.ToHexString(
                System.Security.Cryptography.SHA256.HashData(bytes)), ModifiedAt)
            : null;
    }
}
