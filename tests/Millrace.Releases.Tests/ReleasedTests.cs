using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Releases.Tests;

/// <summary>
/// Checks this build against the data that an earlier release wrote and against a client written for that release.
/// The suites are Python programs in tests/Released. Each release has a class, because classes run side by side.
/// </summary>
public abstract class ReleasedTests(string release)
{
    private static readonly TimeSpan SuiteTimeout = TimeSpan.FromMinutes(10);

    [Fact]
    public Task StoredData_FromEarlierRelease_IsReadUnchanged() => AssertPassesAsync($"{release}-stored");

    [Fact]
    public Task Client_ForEarlierRelease_StillWorks() => AssertPassesAsync($"{release}-client");

    private static async Task AssertPassesAsync(string suite)
    {
        var result = await ChildProcess.RunAsync(
            new("python3", [TestFiles.Released("run.py"), TestFiles.Executable, suite]), SuiteTimeout);
        result.EnsureSuccess(suite);
    }
}

public sealed class Release01Tests() : ReleasedTests("0.1");

public sealed class Release02Tests() : ReleasedTests("0.2");

public sealed class Release03Tests() : ReleasedTests("0.3");

public sealed class Release04Tests() : ReleasedTests("0.4");

public sealed class Release05Tests() : ReleasedTests("0.5");
