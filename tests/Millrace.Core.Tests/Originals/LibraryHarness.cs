using System.Text;
using Microsoft.Extensions.Time.Testing;
using Millrace.Core.Identity;
using Millrace.Originals;
using Millrace.Testing;

namespace Millrace.Core.Tests.Originals;

/// <summary>An in-memory store with a manual clock. Each library that it opens stands for one server.</summary>
internal sealed class LibraryHarness
{
    public const string Tenant = "anna";
    public const int MiB = 1 << 20;

    public static readonly Caller Owner = new(Tenant, null, default, null, null);
    public static readonly TimeSpan Keep = TimeSpan.FromHours(1);
    public static readonly GarbageLimit Limit = new(null, TimeSpan.FromSeconds(3));
    public static readonly WriteConditions Trashing = new() { UsesTrash = true, Garbage = Limit };

    private readonly ShiftedTime _clock;

    public LibraryHarness() => Store = new(_clock = new(Time));

    public FakeTimeProvider Time { get; } = new(new DateTimeOffset(2026, 3, 1, 0, 0, 0, TimeSpan.Zero));

    public MemoryObjectStore Store { get; }

    public OriginalLibrary Open() => new(Store, _clock);

    public OriginalLibraries OpenAll(LibraryHarness? shared = null) =>
        new(Store, _clock, shared is null ? null : new(shared.Store, "eu"));

    /// <summary>Runs an action while the clock of both the servers and the store is wrong.</summary>
    public async Task WithWrongClockAsync(int days, Func<Task> action)
    {
        _clock.Shift(TimeSpan.FromDays(days));
        await action();
        _clock.Shift(TimeSpan.FromDays(-days));
    }

    public Task<WriteResult> TrashAsync(string path) => Open().DeleteAsync(Tenant, path, Trashing, Cancel);

    /// <summary>Lists the entries, newest first.</summary>
    public async Task<IReadOnlyList<TrashedOriginal>> ListTrashAsync() =>
        (await Open().Trash.ListAsync(Tenant, new(), Cancel)).Entries;

    public int Count(string part) => Store.Keys.Count(key => key.Contains(part, StringComparison.Ordinal));

    public Task<StoredBytes> ReadBytesAsync() => new StoredBytesReader(Store).ReadAsync(Tenant, Cancel);

    /// <summary>Lets everything that has been written so far expire, and collects it.</summary>
    public Task CollectAllAsync()
    {
        Time.Advance(Keep + OriginalSweep.WriteDurationMax + TimeSpan.FromSeconds(1));
        return Open().Sweep.CollectAsync(Keep, Cancel);
    }

    public static Task<WriteResult> PutAsync(
        OriginalLibrary library, string path, string text, WriteConditions? conditions = null,
        string tenant = Tenant) =>
        library.PutAsync(
            tenant, new(path, Encoding.UTF8.GetBytes(text), "png", "image/png", 1, 1),
            conditions ?? WriteConditions.None, Cancel);

    public static Task<WriteResult> DeleteAsync(OriginalLibrary library, string path) =>
        library.DeleteAsync(Tenant, path, WriteConditions.None, Cancel);

    public static async Task<string?> ReadAsync(OriginalLibrary library, string path, string tenant = Tenant)
    {
        if (await library.FindAsync(tenant, path, Cancel) is not { } original) return null;
        await using var file = await library.OpenAsync(tenant, original, null, Cancel);
        using var reader = new StreamReader(file.Content);
        return await reader.ReadToEndAsync(Cancel);
    }

    public static Task<List<string>> ListAsync(OriginalLibrary library, string prefix, int limit) =>
        ListAsync(library, new(prefix, null, limit));

    /// <summary>Returns the paths of the originals and folders on all pages.</summary>
    public static async Task<List<string>> ListAsync(OriginalLibrary library, OriginalQuery query)
    {
        List<string> paths = [];
        do
        {
            var page = await library.ListAsync(Tenant, query, Cancel);
            paths.AddRange(
                page.Originals.Select(original => original.Path).Concat(page.Folders).Order(StringComparer.Ordinal));
            query = query with { After = page.Next };
        }
        while (query.After is not null);
        return paths;
    }

    public static string Fill(int digit, int length) => new((char)('0' + digit), length);
}
