using System.Runtime.Versioning;

namespace Millrace.Drills.Tests.Reporting;

/// <summary>Tests the script that runs all checks, with stubs in place of the programs that it calls.</summary>
[SupportedOSPlatform("linux")]
public sealed class ChecksTests : IDisposable
{
    private const string Dev = """
        case $1 in
          cluster) [ "$3" != alerts ]; exit ;;
          drill) ;;
          *) exit ;;
        esac
        echo "$*"
        shift; names=; while [ "$1" != --results ] && [ $# != 0 ]; do names="$names $1"; shift; done
        for name in $names; do
          [ $name != broken ] || exit 9
          [ $name = last ] && result=${LAST:-passed} || result=passed
          printf 'drill:%s\t%s\t3\n' $name $result >>"$2"
        done
        """;

    private readonly ScriptSandbox _folder = new("drills/run");

    public ChecksTests()
    {
        _folder.Write("dev", "#!/usr/bin/env bash\n" + Dev);
        foreach (var name in new[] { "bin/dotnet", "fuzz/run", "bench/run" }) _folder.Write(name, "#!/bin/sh\n");
        _folder.Write(
            "artifacts/bin/Millrace.ClusterChecks/debug/Millrace.ClusterChecks",
            "#!/bin/sh\necho hosts; echo alerts\n");
        _folder.Write(
            "artifacts/bin/Millrace.Drills/debug/Millrace.Drills", "#!/bin/sh\necho loss; echo broken; echo last\n");
        // Drills require root, so stub the id command.
        _folder.Write("bin/id", "#!/bin/sh\necho 0\n");
        _folder.Write("fuzz/seeds/probe.dict", "");
        _folder.Write("bench/Millrace.Bench/KernelCommand.cs", "new Command(\"kernel\", Text)");
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Run_WhenChecksFailOrAbort_ContinuesAndReportsEach()
    {
        var (exitCode, output) = await RunAsync("--skip", "simulation", "docs", "upgrade", "service:*", "--bench");

        Assert.True(exitCode == 1, output);
        Assert.EndsWith("8 passed, 2 failed\n", output, StringComparison.Ordinal);
        Assert.Matches(@"\ncluster:alerts +failed ", output);
        Assert.Matches(@"\ndrill:broken +not run ", output);
        Assert.Matches(@"\ndrill:last +passed ", output);
        Assert.DoesNotContain("simulation", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Run_WithContinue_SkipsChecksThatHaveVerdict()
    {
        await RunAsync("--bench", "--only", "fuzz:*", "kernel");

        var (exitCode, output) = await RunAsync(
            "--bench", "--only", "fuzz:*", "kernel", "hosts", "--continue");

        Assert.True(exitCode == 0, output);
        Assert.Contains("== cluster:hosts", output, StringComparison.Ordinal);
        Assert.DoesNotContain("== fuzz", output, StringComparison.Ordinal);
        Assert.EndsWith("3 passed, 0 failed\n", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Run_WithoutTerminal_LeavesPausedProcessesAlone()
    {
        const string script = """
            sleep 60 & kill -STOP $!
            drills/run --only hosts loss | grep -x '2 passed, 0 failed'
            grep -o stopped /proc/$!/status
            disown; kill -KILL $!
            """;

        var result = await _folder.RunAsync("setsid", "--wait", "bash", "-c", script);

        Assert.Equal((0, "2 passed, 0 failed\nstopped\n"), result);
    }

    [Theory]
    [InlineData("loss", 3, "1 passed, 0 failed, 1 unknown\n")]
    [InlineData("alerts", 1, "0 passed, 1 failed, 1 unknown\n")]
    public async Task Run_WhenADrillIsUnknown_CountsItSeparately(string other, int expectedCode, string totals)
    {
        var (exitCode, output) = await _folder.RunAsync("env", "LAST=unknown", "drills/run", "--only", "last", other);

        Assert.True(exitCode == expectedCode, output);
        Assert.EndsWith(totals, output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Run_UsesTheShortFormOfJobFaultsUnlessFullIsGiven()
    {
        var (_, usual) = await RunAsync("--only", "loss");
        var (exitCode, full) = await RunAsync("--only", "loss", "--full");

        Assert.Contains("--jobs 800", usual, StringComparison.Ordinal);
        Assert.Equal((0, false), (exitCode, full.Contains("--jobs", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task List_OmitsTheDrillsThatAreOrdinaryTests()
    {
        var (_, checks) = await RunAsync("--list");

        Assert.Equal(
            ["service:kernel-kill", "service:power-cut-server"],
            checks.Split('\n').Where(name => name.StartsWith("service:", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task List_IncludesBenchmarksOnlyWithBenchFlag()
    {
        var (_, checks) = await RunAsync("--list");
        var (_, all) = await RunAsync("--list", "--bench");

        Assert.DoesNotContain("bench:", checks, StringComparison.Ordinal);
        Assert.Contains("\nbench:kernel\n", all, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Run_WithUnknownName_ReportsError()
    {
        var (exitCode, output) = await RunAsync("--only", "nonsense");

        Assert.Equal((2, true), (exitCode, output.Contains("'nonsense'", StringComparison.Ordinal)));
    }

    private Task<(int ExitCode, string Output)> RunAsync(params string[] arguments) =>
        _folder.RunAsync("drills/run", arguments);
}
