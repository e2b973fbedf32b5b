using static Millrace.Commands.Tests.StoredOriginals.Shop;

namespace Millrace.Commands.Tests.StoredOriginals;

/// <summary>Tests the commands with composed names and with the decomposed names that macOS writes.</summary>
[Collection(nameof(ShopServer))]
public sealed class NameFormTests(ShopServer server) : IDisposable
{
    private readonly Shop _shop = server.CreateShop();

    private string Local => _shop.Disk["local"];

    public void Dispose() => _shop.Dispose();

    [Theory]
    [InlineData(Composed)]
    [InlineData(Decomposed, "--exact-names")]
    public async Task NewNames_AreComposedUnlessExact(string form, params string[] flags)
    {
        _shop.Write($"local/{Decomposed}.jpg");

        await _shop.RunAsync(0, ["import", Local, "--prefix", Decomposed, .. flags]);
        await _shop.RunAsync(0, ["upload", $"{Local}/{Decomposed}.jpg", .. flags]);
        await _shop.RunAsync(0, ["copy", $"{Decomposed}/", $"{Decomposed}2/", .. flags]);
        await _shop.RunAsync(0, ["rename", $"{Decomposed}.jpg", $"{Decomposed}3.jpg", .. flags]);

        await _shop.AssertStoredAsync($"{form}/{form}.jpg", $"{form}2/{form}.jpg", $"{form}3.jpg");
    }

    [Theory]
    [InlineData(Decomposed, Composed)]
    [InlineData(Composed, Decomposed)]
    public async Task StoredName_InTheOtherForm_KeepsItsPathAndGetsNoTwin(string stored, string typed)
    {
        var (path, other) = ($"{stored}/{typed}/{stored}.jpg", $"{typed}/{typed}/{typed}.jpg");
        await _shop.StoreAsync(path, "a.jpg");
        _shop.Write($"local/{typed}/{typed}.jpg", "b.jpg");

        await _shop.RunAsync(0, "import", Local, "--prefix", typed, "--delete");
        Assert.Equal(Image($"local/{typed}/{typed}.jpg"), await _shop.ReadAsync(path));
        await _shop.RunAsync(0, "upload", _shop.Disk["b.jpg"], other);
        await _shop.RunAsync(0, "download", other, _shop.Disk["c.jpg"]);
        await _shop.RunAsync(1, "copy", "a.jpg", other);

        Assert.Equal(Image("b.jpg"), File.ReadAllBytes(_shop.Disk["c.jpg"]));
        await _shop.AssertStoredAsync(path, "a.jpg");
        await _shop.RunAsync(0, "delete", other);
        await _shop.AssertStoredAsync("a.jpg");
    }

    [Theory]
    [InlineData(Decomposed, Composed)]
    [InlineData(Composed, Decomposed)]
    public async Task Export_UpdatesTheFileInTheOtherForm(string stored, string local)
    {
        await _shop.StoreAsync($"{stored}/{stored}.jpg", $"{stored}/new.jpg");
        _shop.Write($"local/{local}/{local}.jpg");

        await _shop.RunAsync(0, "export", Local, "--delete", "--force");

        Assert.Equal([$"local/{local}/{local}.jpg", $"local/{local}/new.jpg"], _shop.Images);
        Assert.Equal(Image($"{stored}/{stored}.jpg"), File.ReadAllBytes($"{Local}/{local}/{local}.jpg"));
    }

    [Fact]
    public async Task Twins_AreAnErrorUnlessExact()
    {
        _shop.Write($"local/{Composed}.jpg", $"local/{Decomposed}.jpg", "local/a.jpg");

        await _shop.RunAsync(1, "import", Local);
        await _shop.AssertStoredAsync("a.jpg");
        await _shop.RunAsync(0, "import", Local, "--exact-names");
        await _shop.RunAsync(1, "export", _shop.Disk["out"]);
        Assert.Single(Directory.GetFiles(_shop.Disk["out"], "*.jpg"));
        await _shop.RunAsync(0, "export", _shop.Disk["out"], "--exact-names");
        Assert.Equal(3, Directory.GetFiles(_shop.Disk["out"], "*.jpg").Length);
        await _shop.RunAsync(1, "rename", "/", "b/", "--overwrite");
        await _shop.AssertStoredAsync($"{Composed}.jpg", $"{Decomposed}.jpg", "b/a.jpg");
    }

    [Fact]
    public async Task DecomposedSpelling_OfAComposedName_IsListed_ButDoesNotMatchWithExactNames()
    {
        await _shop.StoreAsync($"{Composed}/a.jpg");
        _shop.Write("local/b.jpg");

        Assert.Contains("a.jpg", await _shop.RunAsync(0, "list", "--prefix", $"{Decomposed}/"));
        await _shop.RunAsync(1, "delete", $"{Decomposed}/a.jpg", "--exact-names");
        await _shop.RunAsync(1, "rename", $"{Decomposed}/", "other/", "--exact-names");
        Assert.Empty(await _shop.RunAsync(0, "delete", "--prefix", $"{Decomposed}/", "--exact-names", "--dry-run"));
        await _shop.RunAsync(0, "import", Local, "--prefix", Decomposed, "--delete", "--exact-names");

        await _shop.AssertStoredAsync($"{Composed}/a.jpg", $"{Decomposed}/b.jpg");
    }

    [Fact]
    public async Task DeletePrefix_UsesTheOtherFormOnlyIfTheGivenOneMatchesNothing()
    {
        await _shop.StoreAsync($"{Composed}/a.jpg", $"{Decomposed}/a.jpg");

        await _shop.RunAsync(0, "delete", "--prefix", $"{Decomposed}/");
        await _shop.AssertStoredAsync($"{Composed}/a.jpg");
        await _shop.RunAsync(0, "delete", "--prefix", $"{Decomposed}/");
        await _shop.AssertStoredAsync();
    }
}
