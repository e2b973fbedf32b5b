using Millrace.WebConsole.Api;

namespace Millrace.WebConsole.Originals;

/// <summary>
/// Finds, moves and deletes originals and whole folders. Every method throws <see cref="ApiException"/> at the first
/// failure, and the changes before it remain.
/// </summary>
internal sealed class Library(ApiConnection edge, TimeProvider time, CancellationToken cancellationToken)
{
    private const int PageSize = 1_000;
    private const int AttemptsMax = 60;
    private const int Concurrency = 4;
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    // A path sorts before all longer paths that start with it, so one entry is enough.
    public async Task<OriginalDto?> FindAsync(string path) =>
        (await ListAsync(OriginalPaths.GetListPath(path, 1))).Originals.FirstOrDefault(each => each.Path == path);

    /// <summary>Returns one page of a folder, or of the files in and below it whose names contain a text.</summary>
    public async Task<OriginalPageDto> BrowseAsync(string folder, string search, int limit, string cursor)
    {
        if (search.Length == 0)
            return await ListAsync(OriginalPaths.GetListPath(folder, limit, cursor) + "&delimiter=/");
        List<OriginalDto> found = [];
        while (true)
        {
            var path = OriginalPaths.GetListPath(folder, limit - found.Count, cursor);
            var page = await ListAsync($"{path}&search={Uri.EscapeDataString(search)}");
            found.AddRange(page.Originals);
            if (page.Next is null || found.Count == limit) return page with { Originals = found };
            cursor = page.Next;
        }
    }

    /// <param name="source">An original, a temporary upload or a URL.</param>
    public Task<OriginalDto> CopyAsync(string source, string path) =>
        PostAsync<OriginalDto>("copy", new { source, path });

    /// <summary>Gives originals and folders new paths. No original is replaced.</summary>
    public async Task MoveAsync(IEnumerable<(string From, string To)> moves)
    {
        List<(string From, string To)> files = [];
        foreach (var (from, to) in moves.Where(move => move.From != move.To))
        {
            var paths = OriginalPaths.IsFolder(from) ? await ListFolderAsync(from) : [from];
            files.AddRange(paths.Select(path => (path, to + path[from.Length..])));
        }
        await ForEachAsync(files, file => PostAsync<OriginalDto>(
            "move", new { source = OriginalPaths.GetSource(file.From), path = file.To }));
    }

    public Task DeleteAsync(IEnumerable<string> paths) => ForEachAsync([.. paths], async path =>
    {
        if (!OriginalPaths.IsFolder(path))
        {
            await PaceAsync(
                () => edge.SendAsync(HttpMethod.Delete, OriginalPaths.GetApiPath(path), null, cancellationToken));
            return;
        }
        for (var hasMore = true; hasMore;)
            hasMore = (await PostAsync<OriginalDeletionDto>("delete-prefix", new { prefix = path })).More;
    });

    private async Task<List<string>> ListFolderAsync(string folder)
    {
        List<string> paths = [];
        for (var cursor = ""; cursor is not null;)
        {
            var page = await ListAsync(OriginalPaths.GetListPath(folder, PageSize, cursor));
            paths.AddRange(page.Originals.Select(original => original.Path));
            cursor = page.Next;
        }
        return paths;
    }

    private Task ForEachAsync<T>(List<T> items, Func<T, Task> action) => Parallel.ForEachAsync(
        items, new ParallelOptions { MaxDegreeOfParallelism = Concurrency, CancellationToken = cancellationToken },
        async (item, _) => await action(item));

    private Task<OriginalPageDto> ListAsync(string path) =>
        PaceAsync(() => edge.GetAsync<OriginalPageDto>(path, cancellationToken));

    private Task<T> PostAsync<T>(string action, object body) =>
        PaceAsync(() => edge.PostAsync<T>("v1/originals:" + action, body, cancellationToken));

    // Work on many files reaches the plan's rate limit.
    private async Task<T> PaceAsync<T>(Func<Task<T>> send)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await send();
            }
            catch (ApiException error) when (error.Status == 429 && attempt < AttemptsMax)
            {
                await Task.Delay(RetryDelay, time, cancellationToken);
            }
        }
    }
}
