namespace Millrace.Drills.Tests.Reporting;

/// <summary>Tests .ci/run, with a stub in place of ./dev.</summary>
public sealed class CiScriptTests
{
    [Theory]
    [InlineData("echo '4 passed, 0 failed'", 0, "4 passed, 0 failed")]
    [InlineData("echo '1 passed, 3 failed'; exit 1", 1, "1 passed, 3 failed")]
    [InlineData("echo '4 passed, 0 failed'; exit 1", 1, "0 passed, 1 failed")]
    [InlineData("echo 'Core.Tests: 4 passed, 0 failed'; kill -9 $$", 1, "0 passed, 1 failed")]
    public async Task Run_AlwaysEndsWithTotalsThatMatchItsExitCode(string tests, int expectedCode, string totals)
    {
        using var sandbox = new ScriptSandbox(".ci/run");
        sandbox.Write("dev", $"#!/bin/sh\n{tests}\n");

        var (exitCode, output) = await sandbox.RunAsync(".ci/run");

        Assert.Equal((expectedCode, totals), (exitCode, output.TrimEnd().Split('\n')[^1]));
    }
}
