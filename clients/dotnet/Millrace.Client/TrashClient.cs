using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;
using static Millrace.Client.QueryString;

namespace Millrace.Client;

/// <summary>Lists, restores and permanently deletes originals that were deleted or replaced. Thread-safe.</summary>
public sealed class TrashClient
{
    private const int PageSize = 1000;
    private readonly Transport _transport;

    internal TrashClient(Transport transport) => _transport = transport;

    /// <summary>Lists entries, newest first. Requests pages as needed.</summary>
    public async IAsyncEnumerable<TrashEntry> ListAsync(
        TrashFilter? filter = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        string? cursor = null;
        do
        {
            var page = await GetPageAsync(filter, PageSize, cursor, cancellationToken).ConfigureAwait(false);
            foreach (var entry in page.Entries) yield return entry;
            cursor = page.Next;
        }
        while (cursor is not null);
    }

    /// <summary>Returns the period and the size of the trash.</summary>
    public async Task<TrashStatus> GetStatusAsync(CancellationToken cancellationToken = default)
    {
        var page = await GetPageAsync(null, 1, null, cancellationToken).ConfigureAwait(false);
        return new(TimeSpan.FromSeconds(page.KeepSeconds), page.TrashCount, page.TrashBytes);
    }

    /// <summary>Sets the period for which entries are kept, including existing ones. At most 30 days.</summary>
    public Task SetKeepAsync(TimeSpan keep, CancellationToken cancellationToken = default) => PostAsync(
        "configure-trash", new() { KeepSeconds = (long)Math.Ceiling(keep.TotalSeconds) },
        ClientJson.Default.TrashRequestDto, cancellationToken);

    /// <summary>Restores an entry. Fails with <c>precondition-failed</c> if another file has the path.</summary>
    /// <param name="id">The ID of the entry.</param>
    /// <param name="path">The path to restore to, which is usually the entry's own.</param>
    /// <param name="overwrite">Whether another file at the path is moved to the trash.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    public Task<Original> RestoreAsync(
        string id, string path, bool overwrite = false, CancellationToken cancellationToken = default) => PostAsync(
        "restore", new() { Id = id, Path = path, Overwrite = overwrite }, ClientJson.Default.Original,
        cancellationToken);

    /// <summary>
    /// Restores each selected path to the version that it had at <see cref="TrashFilter.Since"/>, or to its last
    /// version if the filter has no such time. Repeating an interrupted call finishes it.
    /// </summary>
    /// <param name="filter">Selects the entries.</param>
    /// <param name="overwrite">Whether other files are moved to the trash. Requires a time to return to.</param>
    /// <param name="cancellationToken">Cancels the requests.</param>
    public async Task<RestoreResult> RestoreAllAsync(
        TrashFilter filter, bool overwrite = false, CancellationToken cancellationToken = default)
    {
        var (request, restored) = (ToRequest(filter) with { Overwrite = overwrite }, 0L);
        List<SkippedEntry> skipped = [];
        do
        {
            var step = await PostAsync("restore-prefix", request, ClientJson.Default.RestorationDto, cancellationToken)
                .ConfigureAwait(false);
            skipped.AddRange(step.Skipped);
            (request, restored) = (request with { Cursor = step.Next }, restored + step.Restored);
        }
        while (request.Cursor is not null);
        return new(restored, [.. skipped.DistinctBy(entry => entry.Path ?? entry.Id)]);
    }

    /// <summary>Deletes an entry permanently. Succeeds even if there is no such entry.</summary>
    public Task DeleteAsync(string id, CancellationToken cancellationToken = default) =>
        PostAsync("empty-trash", new() { Id = id }, ClientJson.Default.TrashDeletionDto, cancellationToken);

    /// <summary>Deletes the selected entries permanently, and returns their number.</summary>
    public async Task<long> EmptyAsync(TrashFilter? filter = null, CancellationToken cancellationToken = default)
    {
        var (request, deleted) = (ToRequest(filter) with { All = true }, 0L);
        do
        {
            var step = await PostAsync("empty-trash", request, ClientJson.Default.TrashDeletionDto, cancellationToken)
                .ConfigureAwait(false);
            (request, deleted) = (request with { Cursor = step.Next }, deleted + step.Deleted);
        }
        while (request.Cursor is not null);
        return deleted;
    }

    private static TrashRequestDto ToRequest(TrashFilter? filter) =>
        new() { Prefix = filter?.Prefix, Since = FormatTime(filter?.Since), Until = FormatTime(filter?.Until) };

    private Task<T> PostAsync<T>(
        string action, TrashRequestDto body, JsonTypeInfo<T> type, CancellationToken cancellationToken) =>
        _transport.GetJsonAsync(
            () => ClientJson.CreatePost($"v1/originals:{action}", body, ClientJson.Default.TrashRequestDto), type,
            isRepeatable: true, cancellationToken);

    private Task<TrashPageDto> GetPageAsync(
        TrashFilter? filter, int limit, string? cursor, CancellationToken cancellationToken)
    {
        var query = QueryString.Create(
            ("prefix", filter?.Prefix), ("since", FormatTime(filter?.Since)), ("until", FormatTime(filter?.Until)),
            ("limit", limit), ("cursor", cursor));
        return _transport.GetJsonAsync(
            () => new(HttpMethod.Get, $"v1/originals:trash?{query}"), ClientJson.Default.TrashPageDto,
            isRepeatable: true, cancellationToken);
    }
}
