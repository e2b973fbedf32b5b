using Millrace.Testing;

namespace Millrace.Servers.Tests.Imgproxy;

/// <summary>Starts <c>millrace imgproxy</c> in a user namespace, where the kernels cannot drop root.</summary>
public sealed class SandboxTests
{
    private const string HideLibrary =
        "mount --bind /dev/null $(readlink -f $(/sbin/ldconfig -p | awk '/libseccomp.so.2/ { print $NF; exit }'))";

    [Theory]
    [InlineData("true", null, true)]
    [InlineData(HideLibrary, null, false)]
    [InlineData(HideLibrary, "BestEffort", true)]
    public async Task Start_NeedsTheFilter_UnlessTheOperatorOptsOut(string setup, string? sandbox, bool starts)
    {
        List<(string, string)> variables = [("IMGPROXY_BIND", "127.0.0.1:0"), ("IMGPROXY_WORKERS", "1")];
        if (sandbox is not null) variables.Add(("Worker__Pool__Sandbox", sandbox));

        await using var server = MillraceProcess.Start(
            "unshare", ["-rm", "sh", "-c", setup + " && exec \"$0\" imgproxy", TestFiles.Executable], variables);
        await Wait.UntilAsync(() => server.HasExited || server.OutputText.Length > 0, "the server starts or exits");

        Assert.True(starts == server.OutputText.Contains("is ready", StringComparison.Ordinal), server.Errors);
        if (starts) return;
        Assert.NotEqual(0, await server.WaitForExitAsync());
        Assert.Contains("Worker__Pool__Sandbox=BestEffort", server.Errors, StringComparison.Ordinal);
    }
}
