using System.Diagnostics;
using System.Text;
using Millrace.Core.Objects;
using Millrace.Storage.ImageSources.Local;

namespace Millrace.Storage.Tests.ImageSources;

public sealed class LocalSourceStoreTests : IDisposable
{
    private const string Secret = "not for the world";

    private readonly string _outside = Directory.CreateTempSubdirectory("millrace-originals-").FullName;
    private readonly string _folder;
    private readonly LocalSourceStore _originals;

    public LocalSourceStoreTests()
    {
        _folder = Path.Combine(_outside, "photos");
        Directory.CreateDirectory(Path.Combine(_folder, "deep"));
        Write("photos/a b.jpg", "one");
        Write("photos/deep/two.jpg", "two");
        Write("secret.txt", Secret);
        Write("photos-of-others/three.jpg", Secret);
        _originals = new LocalSourceStore(_folder);
    }

    [Theory]
    [InlineData("/a b.jpg", "one")]
    [InlineData("a b.jpg", "one")]
    [InlineData("//deep//two.jpg", "two")]
    [InlineData("/deep/../a b.jpg", "one")]
    public async Task Open_FileInsideDirectory_ReturnsContent(string path, string content)
    {
        await using var found = await _originals.OpenAsync(path, "", null, Cancel);

        Assert.Equal(content, await TextAsync(found!));
        Assert.Equal(3, found!.Length);
        Assert.NotNull(found.ModifiedAt);
    }

    [Theory]
    [InlineData("")]
    [InlineData("/")]
    [InlineData("/none.jpg")]
    [InlineData("/deep")]
    [InlineData("/../secret.txt")]
    [InlineData("/../photos-of-others/three.jpg")]
    [InlineData("/deep/../../secret.txt")]
    [InlineData("/%2e%2e/secret.txt")]
    [InlineData("/..\\secret.txt")]
    [InlineData("/a b.jpg\0.png")]
    [InlineData("/a b.jpg/")]
    public async Task Open_MissingOrOutsidePath_ReturnsNull(string path) =>
        Assert.Null(await _originals.OpenAsync(path, "", null, Cancel));

    [Fact]
    public async Task IsUnchanged_ForDifferentOrModifiedFile_ReturnsFalse()
    {
        const string path = "/deep/two.jpg";
        string version;
        await using (var found = await _originals.OpenAsync(path, "", null, Cancel)) version = found!.Version!;
        Assert.True(_originals.IsUnchanged(path, version));
        Write("photos/four.jpg", "four");
        Assert.False(_originals.IsUnchanged("/four.jpg", version));

        Write("photos/deep/two.jpg", "more");
        Assert.False(_originals.IsUnchanged(path, version));

        File.Delete(Path.Combine(_folder, "deep", "two.jpg"));
        Assert.False(_originals.IsUnchanged(path, version));

        File.CreateSymbolicLink(Path.Combine(_folder, "deep", "two.jpg"), "../a b.jpg");
        await using var linked = await _originals.OpenAsync(path, "", null, Cancel);
        Assert.False(_originals.IsUnchanged(path, linked!.Version!));
    }

    [Fact]
    public async Task Open_WithSubdirectoryScope_CannotEscapeIt()
    {
        Write("photos/anna/one.jpg", "one");
        Write("photos/anna-too/two.jpg", "two");
        File.CreateSymbolicLink(Path.Combine(_folder, "anna", "link.jpg"), "../anna-too/two.jpg");
        Directory.CreateSymbolicLink(Path.Combine(_folder, "bert"), "anna-too");
        Directory.CreateSymbolicLink(Path.Combine(_folder, "out"), _outside);

        await using var own = await _originals.OpenAsync("/anna/one.jpg", "/anna/", null, Cancel);
        await using var linked = await _originals.OpenAsync("/bert/two.jpg", "/bert/", null, Cancel);

        Assert.Equal(["one", "two"], [await TextAsync(own!), await TextAsync(linked!)]);
        Assert.Null(await _originals.OpenAsync("/anna/link.jpg", "/anna/", null, Cancel));
        Assert.Null(await _originals.OpenAsync("/anna/../anna-too/two.jpg", "/anna/", null, Cancel));
        Assert.Null(await _originals.OpenAsync("/out/secret.txt", "/out/", null, Cancel));
        Assert.Null(await _originals.OpenAsync("/none/one.jpg", "/none/", null, Cancel));
    }

    [Fact]
    public async Task Open_Symlink_FollowsOnlyWithinDirectory()
    {
        File.CreateSymbolicLink(Path.Combine(_folder, "in.jpg"), "deep/two.jpg");
        File.CreateSymbolicLink(Path.Combine(_folder, "out.jpg"), "../secret.txt");
        Directory.CreateSymbolicLink(Path.Combine(_folder, "out"), _outside);

        await using var inside = await _originals.OpenAsync("/in.jpg", "", null, Cancel);

        Assert.Equal("two", await TextAsync(inside!));
        Assert.Null(await _originals.OpenAsync("/out.jpg", "", null, Cancel));
        Assert.Null(await _originals.OpenAsync("/out/secret.txt", "", null, Cancel));
    }

    [Fact]
    public async Task Open_PipeOrDevice_ReturnsNullWithoutBlocking()
    {
        using var made = Process.Start("mkfifo", [Path.Combine(_folder, "pipe.jpg")]);
        await made.WaitForExitAsync(Cancel);
        File.CreateSymbolicLink(Path.Combine(_folder, "zero.jpg"), "/dev/zero");

        // Use another thread, because a blocking open of the pipe would wait forever for a writer.
        var opened = Task.Run(() => _originals.OpenAsync("/pipe.jpg", "", null, Cancel), Cancel);
        Assert.Null(await opened.WaitAsync(TimeSpan.FromSeconds(30), TimeProvider.System, Cancel));
        Assert.Null(await _originals.OpenAsync("/zero.jpg", "", null, Cancel));
    }

    [Fact]
    public async Task Open_AfterModificationTimeChanges_ReturnsNewVersion()
    {
        await using var before = await _originals.OpenAsync("/a b.jpg", "", null, Cancel);
        File.SetLastWriteTimeUtc(Path.Combine(_folder, "a b.jpg"), new DateTime(2020, 1, 1, 0, 0, 0, DateTimeKind.Utc));
        await using var after = await _originals.OpenAsync("/a b.jpg", "", null, Cancel);

        Assert.NotEqual(before!.Version, after!.Version);
        Assert.Equal(new DateTimeOffset(2020, 1, 1, 0, 0, 0, TimeSpan.Zero), after.ModifiedAt);
    }

    [Fact]
    public async Task Open_WhenRootIsSymlink_UsesItsTarget()
    {
        var link = Path.Combine(_outside, "link");
        Directory.CreateSymbolicLink(link, _folder);

        await using var found = await new LocalSourceStore(link).OpenAsync("/a b.jpg", "", null, Cancel);

        Assert.Equal("one", await TextAsync(found!));
    }

    [Fact]
    public void Constructor_WhenDirectoryIsMissing_ExplainsFix()
    {
        var refusal = Assert.Throws<DirectoryNotFoundException>(() => new LocalSourceStore(_folder + "-none"));

        Assert.Contains("is not accessible. Create it", refusal.Message, StringComparison.Ordinal);
    }

    public void Dispose() => Directory.Delete(_outside, recursive: true);

    private static async Task<string> TextAsync(SourceFile original)
    {
        using var reader = new StreamReader(original.Content, Encoding.UTF8, leaveOpen: true);
        return await reader.ReadToEndAsync(Cancel);
    }

    private void Write(string name, string content)
    {
        var path = Path.Combine(_outside, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, content);
    }
}
