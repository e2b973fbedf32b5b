using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Releases.Tests;

/// <summary>
/// Checks this build against the data that earlier releases wrote and against clients written for those releases.
/// The suites are Python programs in tests/Released. <c>./dev released</c> runs them without the other tests.
/// </summary>
public sealed class ReleasedTests
{
    private static readonly TimeSpan SuiteTimeout = TimeSpan.FromMinutes(10);

    [Theory]
    [InlineData("0.1-stored")]
    [InlineData("0.2-stored")]
    [InlineData("0.3-stored")]
    [InlineData("0.4-stored")]
    [InlineData("0.5-stored")]
    public Task StoredData_FromEarlierRelease_IsReadUnchanged(string suite) => AssertPassesAsync(suite);

    [Theory]
    [InlineData("0.1-client")]
    [InlineData("0.2-client")]
    [InlineData("0.3-client")]
    [InlineData("0.4-client")]
    [InlineData("0.5-client")]
    public Task Client_ForEarlierRelease_StillWorks(string suite) => AssertPassesAsync(suite);

    private static async Task AssertPassesAsync(string suite)
    {
        var result = await ChildProcess.RunAsync(
            new("python3", [TestFiles.Released("run.py"), TestFiles.Executable, suite]), SuiteTimeout);
        result.EnsureSuccess(suite);
    }
}
