using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Commands.Tests.Convert;

/// <summary>
/// Verifies that kernels start fully sandboxed when the service itself is confined, as under containers or systemd.
/// </summary>
public sealed class ConfinedTests : IDisposable
{
    // Mounts a tmpfs for the result, makes the root file system read-only, applies the hidepid option to /proc and
    // drops all capabilities.
    private const string Confine = """
        mount -t proc -o "$0" proc /proc && mount -t tmpfs none "$1" && mount -o remount,bind,ro / && shift &&
        exec setpriv --no-new-privs --bounding-set=-all --inh-caps=-all --ambient-caps=-all "$@"
        """;

    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("1000", "hidepid=0")]
    [InlineData("1000", "hidepid=4")]
    [InlineData("0", "hidepid=4")]
    public async Task Convert_WithoutCapabilitiesOnAReadOnlyRoot_Succeeds(string user, string processes)
    {
        string[] arguments =
        [
            "--map-user=" + user, "--map-group=" + user, "-mp", "--fork", "--keep-caps", "sh", "-c", Confine, processes,
            _folder.Path, TestFiles.Executable, "convert", TestFiles.PhotoPath("p16-fossa.jpg"), _folder["out.webp"],
            "--width", "50",
        ];

        var (code, _, errors) = await ChildProcess.RunAsync(new("unshare", arguments));

        Assert.Equal((0, ""), (code, errors));
    }
}
