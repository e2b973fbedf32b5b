namespace Millrace.Drills.Tests.Reporting;

/// <summary>Tests .ci/run, with a stub in place of ./dev.</summary>
public sealed class CiScriptTests
{
    private const string Passes = "echo '4 passed, 0 failed'";

    [Theory]
    [InlineData(Passes, Passes, 0, "8 passed, 0 failed")]
    [InlineData("echo '1 passed, 3 failed'; exit 1", Passes, 1, "5 passed, 3 failed")]
    [InlineData(Passes, "echo '4 passed, 0 failed'; exit 1", 1, "4 passed, 1 failed")]
    [InlineData(Passes, "true", 1, "4 passed, 1 failed")]
    [InlineData("echo 'Core.Tests: 4 passed, 0 failed'; kill -9 $$", Passes, 1, "4 passed, 1 failed")]
    public async Task Run_AlwaysEndsWithTotalsThatMatchItsExitCode(
        string quick, string others, int expectedCode, string totals)
    {
        using var sandbox = new ScriptSandbox(".ci/run");
        sandbox.Write("dev", $"""
            #!/bin/sh
            case "$*" in
              test) {quick} ;;
              'test lint engines e2e') {others} ;;
            esac
            """);

        var (exitCode, output) = await sandbox.RunAsync(".ci/run");

        Assert.Equal((expectedCode, totals), (exitCode, output.TrimEnd().Split('\n')[^1]));
    }
}
