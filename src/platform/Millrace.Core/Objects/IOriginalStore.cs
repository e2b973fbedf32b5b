namespace Millrace.Core.Objects;

/// <summary>
/// Pictures of the operator's own that URLs name and nobody here writes: a folder, or buckets. Safe for any number of
/// threads.
/// </summary>
public interface IOriginalStore
{
    /// <summary>How the sources begin that stand in it, for example <c>local://</c>.</summary>
    string Scheme { get; }

    /// <summary>
    /// Opens one; null when there is none, or it may not be read: callers are not told which. The receiver disposes it.
    /// </summary>
    /// <param name="path">What stands behind the scheme, decoded; whatever a URL holds.</param>
    /// <param name="within">
    /// The folder in which it must really stand, whatever links lead there: how <paramref name="path"/> begins, with a
    /// slash at the end; empty: anywhere in the store.
    /// </param>
    /// <param name="cancellationToken">Abandons it.</param>
    /// <exception cref="IOException">It cannot be read now.</exception>
    Task<Original?> OpenAsync(string path, string within, CancellationToken cancellationToken);

    /// <summary>
    /// Whether it is known without opening it that one is as it was, which costs a tenth of it. Never true of one that
    /// has changed or is gone; a store that cannot tell says false.
    /// </summary>
    /// <param name="path">As it was opened.</param>
    /// <param name="version">What it was then.</param>
    bool IsUnchanged(string path, string version) => false;
}

/// <summary>An original that is being read.</summary>
/// <param name="content">Its bytes; reading them throws an <see cref="IOException"/> when they break off.</param>
/// <param name="length">Bytes that it had when it was opened.</param>
/// <param name="version">Another text for other bytes; null when the store cannot tell.</param>
/// <param name="modifiedAt">When it was changed last, by the store's clock; null when that is not known.</param>
public sealed class Original(Stream content, long length, string? version, DateTimeOffset? modifiedAt)
    : IAsyncDisposable
{
    /// <summary>Its bytes; reading them throws an <see cref="IOException"/> when they break off.</summary>
    public Stream Content { get; } = content;

    /// <summary>Bytes that it had when it was opened.</summary>
    public long Length { get; } = length;

    /// <summary>Another text for other bytes; null when the store cannot tell.</summary>
    public string? Version { get; } = version;

    /// <summary>When it was changed last, by the store's clock; null when that is not known.</summary>
    public DateTimeOffset? ModifiedAt { get; } = modifiedAt;

    public ValueTask DisposeAsync() => Content.DisposeAsync();
}
