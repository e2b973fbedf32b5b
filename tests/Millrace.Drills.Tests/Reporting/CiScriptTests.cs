namespace Millrace.Drills.Tests.Reporting;

/// <summary>Tests .ci/run, with a stub in place of ./dev.</summary>
public sealed class CiScriptTests
{
    [Theory]
    [InlineData("echo '4 passed, 0 failed'", 0, "7 passed, 0 failed")]
    [InlineData("echo '1 passed, 3 failed'; exit 1", 1, "4 passed, 3 failed")]
    [InlineData("echo '4 passed, 0 failed'; exit 1", 1, "3 passed, 1 failed")]
    [InlineData("kill -9 $PPID", 1, "3 passed, 1 failed")]
    public async Task Run_CountsTheStageThatRunsInTheBackground(string packages, int expectedCode, string totals)
    {
        using var sandbox = new ScriptSandbox(".ci/run");
        sandbox.Write("dev", $"""
            #!/bin/sh
            case $1 in
              test) echo '1 passed, 0 failed' ;;
              drill) echo 'drills: 2 passed, 0 failed' ;;
              package) sleep 0.2; {packages} ;;
            esac
            """);

        var (exitCode, output) = await sandbox.RunAsync(".ci/run");

        Assert.Equal((expectedCode, totals), (exitCode, output.TrimEnd().Split('\n')[^1]));
    }
}
