using Microsoft.Extensions.Options;
using Millrace.Originals;
using Millrace.Servers.Tests.Serve;
using Millrace.Storage.Files;

namespace Millrace.Servers.Tests.Move;

/// <summary>Stores originals in a data directory, at any date and much faster than a server could check them.</summary>
internal static class StoredOriginals
{
    public static async Task AddAsync(string data, string tenant, IEnumerable<string> paths, TimeSpan age)
    {
        var time = new PastTime(age);
        var options = new FileObjectStoreOptions { Folder = Path.Combine(data, "objects") };
        using var store = new FileObjectStore(
            Options.Create(options), time, () => Guid.CreateVersion7(time.GetUtcNow()));
        var (library, image) = (new OriginalLibrary(store, time), DataDirectories.GetImage("small"));
        await Parallel.ForEachAsync(
            paths, new ParallelOptions { MaxDegreeOfParallelism = 200, CancellationToken = Cancel },
            async (path, cancel) =>
            {
                byte[] content = [.. image, .. System.Text.Encoding.UTF8.GetBytes(path)];
                var upload = new OriginalUpload(path, content, "png", "image/png", 8, 8);
                Assert.True((await library.PutAsync(tenant, upload, WriteConditions.None, cancel)).IsAccepted);
            });
        await library.ReleaseGarbageAsync(tenant);
    }

    private sealed class PastTime(TimeSpan age) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() - age;
    }
}
