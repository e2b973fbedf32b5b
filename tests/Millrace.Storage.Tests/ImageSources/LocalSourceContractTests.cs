using Millrace.Core.Objects;
using Millrace.Storage.ImageSources.Local;

namespace Millrace.Storage.Tests.ImageSources;

public sealed class LocalSourceContractTests : SourceStoreContract
{
    private readonly string _folder = Directory.CreateTempSubdirectory("millrace-originals-").FullName;

    public override ValueTask DisposeAsync()
    {
        Directory.Delete(_folder, recursive: true);
        return base.DisposeAsync();
    }

    protected override Task<ISourceStore> CreateStoreAsync() =>
        Task.FromResult<ISourceStore>(new LocalSourceStore(_folder));

    protected override Task PutAsync(string key, string content)
    {
        var path = Path.Combine(_folder, Bucket, key);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        return File.WriteAllTextAsync(path, content, Cancel);
    }
}
