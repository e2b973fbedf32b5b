using System.Text.Json;
using Millrace.Core.Objects;
using Millrace.Core.Originals;
using Millrace.Originals;
using static Millrace.Core.Tests.Originals.LibraryHarness;

namespace Millrace.Core.Tests.Originals;

/// <summary>Tests that damage to the index is noticed.</summary>
public sealed class IndexDamageTests
{
    private readonly LibraryHarness _harness = new();

    [Theory]
    [InlineData("/commits/")]
    [InlineData("/nodes/")]
    public async Task Read_WithAnyBitFlipped_Fails(string kind)
    {
        await PutAsync(_harness.Open(), "a.jpg", "photo");
        await _harness.TrashAsync("a.jpg");
        var key = ObjectKey.Parse(_harness.Store.Keys.Last(each => each.Contains(kind, StringComparison.Ordinal)));
        var intact = _harness.Store.Bytes(key)!;

        for (var bit = 0; bit < intact.Length * 8; bit++)
        {
            var flipped = intact.ToArray();
            flipped[bit / 8] ^= (byte)(1 << (bit % 8));
            _harness.Store.Set(key, flipped);

            var failure = await Assert.ThrowsAsync<ObjectStoreException>(_harness.ListTrashAsync);
            Assert.Equal(ObjectStoreFault.Broken, failure.Fault);
        }
    }

    [Fact]
    public async Task Resolve_WithoutANodeOfTheLatestCommit_ReportsDamage()
    {
        var library = _harness.Open();
        await Task.WhenAll(Enumerable.Range(0, 300).Select(number => PutAsync(library, $"{number}.jpg", "photo")));
        foreach (var key in _harness.Store.Keys.Where(each => each.Contains("/nodes/", StringComparison.Ordinal)))
            await _harness.Store.DeleteAsync(ObjectKey.Parse(key), Cancel);

        var failure = await Assert.ThrowsAsync<ObjectStoreException>(
            () => _harness.Open().ResolveAsync(Tenant, "1.jpg", Cancel));

        Assert.True(failure.IsDamage);
    }

    [Fact]
    public async Task Commit_IsReadByAPlainParser_AndOpensWithoutAChecksum()
    {
        await PutAsync(_harness.Open(), "a.jpg", "photo");
        var (key, type) = (OriginalKeys.Commit(Tenant, 1), IndexJson.Default.IndexCommit);

        var commit = JsonSerializer.Deserialize(_harness.Store.Bytes(key), type)!;
        _harness.Store.Set(key, JsonSerializer.SerializeToUtf8Bytes(commit, type));

        Assert.Equal("photo", await ReadAsync(_harness.Open(), "a.jpg"));
    }
}
