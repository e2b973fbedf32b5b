using System.Diagnostics;
using Millrace.Drills.Tests.Reporting;
using Millrace.Harness.Running;

namespace Millrace.Drills.Tests.Faults;

/// <summary>Tests both stand-ins for systemd: the one of the region drills and the systemctl script.</summary>
public sealed class ServiceUnitTests
{
    // A service with one child in another session. Each reports the signal that it receives, unless that is SIGKILL.
    // Both ignore SIGINT.
    private const string Service = """
        import os, signal
        os.setsid()
        signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM, signal.SIGINT])
        name = b"main" if os.fork() else b"child"
        if name == b"child":
            os.setsid()
            os.write(1, b"ready\n")
        os.write(1, name + (b" " if signal.sigtimedwait([signal.SIGTERM], 30) else b"-survived "))
        """;

    private const string Stop = """
        import runpy, sys
        unit = {key: [value] for key, value in (line.split("=") for line in sys.argv[2].split())}
        runpy.run_path("drills/machines/systemctl.py")["stop_processes"](int(sys.argv[1]), unit)
        """;

    public static TheoryData<string, string> Units => new()
    {
        { "", "child main" },
        { "KillMode=mixed", "main" },
        { "KillSignal=SIGINT\nTimeoutStopSec=0.1", "" },
    };

    [Theory]
    [MemberData(nameof(Units))]
    public async Task StopAsync_WithUnit_SignalsItsRecipientsAndKillsTheRest(string unit, string recipients) =>
        Assert.Equal(recipients, await GetRecipientsAsync(service => new ServiceUnit(unit).StopAsync(service.Id)));

    [Theory]
    [MemberData(nameof(Units))]
    public async Task Systemctl_WithUnit_SignalsItsRecipientsAndKillsTheRest(string unit, string recipients)
    {
        using var sandbox = new ScriptSandbox("drills/machines/systemctl.py");

        var actual = await GetRecipientsAsync(async service =>
            Assert.Equal((0, ""), await sandbox.RunAsync("python3", "-c", Stop, $"{service.Id}", unit)));

        Assert.Equal(recipients, actual);
    }

    private static async Task<string> GetRecipientsAsync(Func<Process, Task> stopAsync)
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        using var service = Process.Start(
            new ProcessStartInfo("python3", ["-c", Service]) { RedirectStandardOutput = true })!;
        Assert.Equal("ready", await service.StandardOutput.ReadLineAsync(cancellationToken));
        await stopAsync(service);
        var output = await service.StandardOutput.ReadToEndAsync(cancellationToken);
        return string.Join(' ', output.Trim().Split(' ').Order(StringComparer.Ordinal));
    }
}
