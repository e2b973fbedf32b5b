using Millrace.Core.Objects;

namespace Millrace.Storage.Tests.ImageSources;

/// <summary>The behavior that every <see cref="ISourceStore"/> must have.</summary>
public abstract class SourceStoreContract : IAsyncLifetime
{
    /// <summary>The bucket, container or directory that contains the test images.</summary>
    protected const string Bucket = "millrace";

    protected ISourceStore Store { get; private set; } = null!;

    public async ValueTask InitializeAsync() => Store = await CreateStoreAsync();

    public virtual ValueTask DisposeAsync()
    {
        (Store as IDisposable)?.Dispose();
        GC.SuppressFinalize(this);
        return ValueTask.CompletedTask;
    }

    [Theory]
    [InlineData("photos/plain.jpg")]
    [InlineData("photos/zwölf & mehr.jpg")]
    [InlineData("photos/a+b #1 100%.jpg")]
    [InlineData("photos/%2e%2e/a%20b.jpg")]
    [InlineData("photos/why?.jpg")]
    public async Task Open_ExistingImage_ReturnsContentAndVersion(string key)
    {
        await PutAsync(key, "twelve");

        await using var found = await Store.OpenAsync($"{Bucket}/{key}", "", null, Cancel);

        Assert.Equal("twelve", await ReadAsync(found));
        Assert.Equal(6, found!.Length);
        Assert.NotNull(found.Version);
        Assert.NotNull(found.ModifiedAt);
    }

    [Fact]
    public async Task OpenRange_ExistingImage_StartsThereAndHasTheSameVersionAndLength()
    {
        await PutAsync("clip.mp4", "0123456789");
        await using var whole = await Store.OpenAsync($"{Bucket}/clip.mp4", "", null, Cancel);

        await using var part = await Store.OpenRangeAsync($"{Bucket}/clip.mp4", "", new(3, 4), Cancel);

        Assert.StartsWith("3456", await ReadAsync(part), StringComparison.Ordinal);
        Assert.Equal((whole!.Version, whole.ModifiedAt, 10), (part!.Version, part.ModifiedAt, part.Length));
        Assert.Null(await Store.OpenRangeAsync($"{Bucket}/clip.mp4", $"{Bucket}/other/", new(3, 4), Cancel));
    }

    [Fact]
    public async Task Open_MissingImage_ReturnsNull()
    {
        Assert.Null(await Store.OpenAsync($"{Bucket}/none.jpg", "", null, Cancel));
        Assert.Null(await Store.OpenAsync($"{Bucket}/none.jpg", "", await CreateAsync("other.jpg"), Cancel));
    }

    [Fact]
    public async Task Open_WithCurrentVersion_ReturnsNoContent()
    {
        var version = await CreateAsync("same.jpg");

        await using var found = await Store.OpenAsync($"{Bucket}/same.jpg", "", version, Cancel);

        Assert.Equal(version, found!.Version);
        Assert.Empty(await ReadAsync(found));
    }

    [Fact]
    public async Task Open_WithOutdatedVersion_ReturnsNewContent()
    {
        var version = await CreateAsync("changed.jpg");
        await PutAsync("changed.jpg", "the second image");

        await using var found = await Store.OpenAsync($"{Bucket}/changed.jpg", "", version, Cancel);

        Assert.NotEqual(version, found!.Version);
        Assert.Equal("the second image", await ReadAsync(found));
    }

    [Theory]
    [InlineData("anna/a.jpg", true)]
    [InlineData("bert/b.jpg", false)]
    [InlineData("anna/../bert/b.jpg", false)]
    public async Task Open_WithinDirectory_FindsOnlyImagesInsideIt(string key, bool isFound)
    {
        await PutAsync("anna/a.jpg", "a");
        await PutAsync("bert/b.jpg", "b");

        await using var found = await Store.OpenAsync($"{Bucket}/{key}", $"{Bucket}/anna/", null, Cancel);

        Assert.Equal(isFound, found is not null);
    }

    [Fact]
    public Task Open_WhenCanceled_ThrowsCancellation() => Assert.ThrowsAnyAsync<OperationCanceledException>(
        () => Store.OpenAsync($"{Bucket}/a.jpg", "", null, new CancellationToken(canceled: true)));

    protected static async Task<string> ReadAsync(SourceFile? found)
    {
        Assert.NotNull(found);
        using var reader = new StreamReader(found.Content);
        return await reader.ReadToEndAsync(Cancel);
    }

    protected abstract Task<ISourceStore> CreateStoreAsync();

    /// <summary>Creates or replaces an image in <see cref="Bucket"/>.</summary>
    protected abstract Task PutAsync(string key, string content);

    private async Task<string> CreateAsync(string key)
    {
        await PutAsync(key, "first");
        await using var found = await Store.OpenAsync($"{Bucket}/{key}", "", null, Cancel);
        return found!.Version!;
    }
}
