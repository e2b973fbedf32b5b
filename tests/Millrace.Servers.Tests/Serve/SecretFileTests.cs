using System.Runtime.Versioning;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Serve;

/// <summary>Verifies that a world-readable secret file produces a warning with the command that fixes it.</summary>
[SupportedOSPlatform("linux")]
public sealed class SecretFileTests
{
    private const UnixFileMode Owner = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const UnixFileMode Group = Owner | UnixFileMode.GroupRead;

    [Theory]
    [InlineData(Group | UnixFileMode.OtherRead, true)]
    [InlineData(Group, false)]
    [InlineData(Owner, false)]
    public async Task Manage_WithASecretFile_WarnsOnlyIfItIsWorldReadable(UnixFileMode mode, bool warns)
    {
        using var data = new TemporaryDirectory();
        File.SetUnixFileMode(data.Write("secret", "a-secret-of-the-whole-cluster"u8.ToArray()), mode);
        // Container orchestrators mount secrets as symbolic links.
        File.CreateSymbolicLink(data["mounted"], data["secret"]);

        await using var manage = MillraceProcess.Start(
            ["manage", "--urls", "http://127.0.0.1:0", "--database", data["m.db"], "--secret-file", data["mounted"]]);
        await manage.WaitUntilReadyAsync();
        manage.Signal(Signals.Terminate);
        await manage.WaitForExitAsync();

        Assert.Equal(warns, manage.Errors.Contains($"chmod 600 '{data["mounted"]}'", StringComparison.Ordinal));
    }
}
