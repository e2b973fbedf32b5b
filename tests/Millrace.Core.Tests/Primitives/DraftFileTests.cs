using System.Runtime.Versioning;
using Millrace.Primitives.Files;

namespace Millrace.Core.Tests.Primitives;

[SupportedOSPlatform("linux")]
public sealed class DraftFileTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("millrace-draft-");

    public DraftFileTests() => File.WriteAllText(Target, "old");

    private string Target => Path.Combine(_folder.FullName, "file");

    private string Draft => Target + AtomicFile.DraftSuffix;

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void Dispose_WithoutPublishing_LeavesOnlyTheOldFile()
    {
        using (var draft = new DraftFile(Draft)) draft.Stream.Write("new"u8);

        Assert.Equal("old", File.ReadAllText(Assert.Single(_folder.GetFiles()).FullName));
    }

    [Fact]
    public void Write_WhenTheDraftIsALink_ReplacesTheLinkAndSetsTheMode()
    {
        var other = Path.Combine(_folder.FullName, "other");
        File.WriteAllText(other, "other");
        File.CreateSymbolicLink(Draft, other);

        AtomicFile.Write(Target, "new"u8, Durability.Full, AtomicFile.OwnerOnly);

        Assert.Equal("new", File.ReadAllText(Target));
        Assert.Equal(AtomicFile.OwnerOnly, File.GetUnixFileMode(Target));
        Assert.Equal("other", File.ReadAllText(other));
    }
}
