namespace Millrace.Edge.Api.Usage;

/// <summary>
/// An asynchronous sequence whose first element has been prefetched, so that an immediate failure occurs before the
/// response starts.
/// </summary>
internal sealed class PrefetchedStream<T> : IAsyncDisposable
{
    private readonly IAsyncEnumerator<T> _stream;
    private readonly bool _isEmpty;

    private PrefetchedStream(IAsyncEnumerator<T> stream, bool isEmpty) => (_stream, _isEmpty) = (stream, isEmpty);

    /// <summary>Wraps a sequence and prefetches its first element.</summary>
    public static async Task<PrefetchedStream<T>> CreateAsync(
        IAsyncEnumerable<T> stream, CancellationToken cancellationToken)
    {
        var reader = stream.GetAsyncEnumerator(cancellationToken);
        try
        {
            return new PrefetchedStream<T>(reader, isEmpty: !await reader.MoveNextAsync());
        }
        catch
        {
            await reader.DisposeAsync();
            throw;
        }
    }

    /// <summary>Enumerates all elements. Can be called only once.</summary>
    public async IAsyncEnumerable<T> ReadAllAsync()
    {
        if (_isEmpty) yield break;
        do yield return _stream.Current;
        while (await _stream.MoveNextAsync());
    }

    public ValueTask DisposeAsync() => _stream.DisposeAsync();
}
