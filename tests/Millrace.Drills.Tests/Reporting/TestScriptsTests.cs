using System.Runtime.Versioning;

namespace Millrace.Drills.Tests.Reporting;

/// <summary>Tests the scripts that build and run tests, with stubs in place of the programs that they call.</summary>
[SupportedOSPlatform("linux")]
public sealed class TestScriptsTests : IDisposable
{
    private readonly ScriptSandbox _folder = new(
        "dev", "scripts/*.sh", "tests/newer", "drills/run", "packaging/build", "packaging/container/build");

    public TestScriptsTests()
    {
        foreach (var (name, program) in Programs)
        {
            _folder.Write($"tests/{name}/ThingTests.cs", "public sealed class ThingTests;");
            _folder.Write($"artifacts/bin/{name}/debug/{name}", "#!/bin/sh\n" + program);
            _folder.Write($"artifacts/bin/{name}/debug/{name}.dll", "");
        }
        _folder.Write("tests/suites", string.Concat(Programs.Keys.Select(name => $"{name} quick engines\n")));
        string[] sources = ["Directory.Build.props", "global.json", "src/a", "clients/dotnet/a", "drills/a", "docs/a"];
        foreach (var name in sources) _folder.Write(name, "");
        _folder.Write("bin/dotnet", "#!/bin/sh\necho building >&2\n");
        _folder.Write("bin/apt-get", "#!/bin/sh\necho installing >&2; exit 1\n");
        _folder.Write("packaging/face-model", "#!/bin/sh\n");
    }

    // The output and exit code of each stub test program. Exit code 8 means that the filter matched no tests.
    private static Dictionary<string, string> Programs { get; } = new()
    {
        ["Millrace.Good.Tests"] = "echo \"ran $*\"; echo '  failed: 0'; echo '  succeeded: 3'",
        ["Millrace.Bad.Tests"] = "echo 'failed A.B (1ms)\n  why\n  failed: 1\n  succeeded: 2'; exit 2",
        ["Millrace.Lost.Tests"] = "echo 'its last word'; exit 134",
        ["Millrace.Other.Tests"] = "echo '  failed: 0'; echo '  succeeded: 0'; exit 8",
    };

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Run_WhenOneProgramCrashes_ReportsEachAndCountsCrashAsFailure()
    {
        var (exitCode, output) = await _folder.RunAsync("./dev", "test");

        Assert.True(exitCode == 1, output);
        Assert.Matches(@"\n? +\d+ s .* Millrace.Good.Tests: 3 passed, 0 failed\n", output);
        Assert.Contains("failed A.B (1ms)\n  why\n", output, StringComparison.Ordinal);
        Assert.Contains("Millrace.Lost.Tests: exited with status 134", output, StringComparison.Ordinal);
        Assert.Contains("its last word", output, StringComparison.Ordinal);
        Assert.DoesNotContain("Millrace.Other.Tests", output, StringComparison.Ordinal);
        Assert.EndsWith("5 passed, 2 failed\n", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Run_WithoutSuite_BuildsAndRunsOnlyTheQuickOne()
    {
        _folder.Write("tests/suites", "Millrace.Good.Tests quick engines\nMillrace.Bad.Tests e2e\n");
        _folder.Write("bin/dotnet", "#!/bin/sh\ncat \"$2\"\n");

        var (exitCode, output) = await _folder.RunAsync("./dev", "test");
        var (_, log) = await _folder.RunAsync("cat", "artifacts/tests/quick/quick-Millrace.Good.Tests.log");

        Assert.True(exitCode == 0, output);
        Assert.Contains("Millrace.Good.Tests.csproj", output, StringComparison.Ordinal);
        Assert.DoesNotContain("Millrace.Bad.Tests", output, StringComparison.Ordinal);
        Assert.Contains("lint engines e2e", output, StringComparison.Ordinal);
        Assert.Contains("--filter-not-trait Length=long Suite=engines\n", log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Run_WithAllSuites_CountsEachProgramOnceAndAStepThatFailsHalfway()
    {
        _folder.Write("tests/suites", "Millrace.Good.Tests quick engines\n");
        _folder.Write("tests/Millrace.Good.Tests/Millrace.Good.Tests.csproj", "../Millrace.Kernel.csproj");
        // The dispatcher reads this file last, so its functions replace the real ones.
        _folder.Write("scripts/zz.sh", """
            prepare_suites() { :; }; native() { :; }; bad() { false; echo continued; }; linters=(bad true)
            """);

        var (exitCode, output) = await _folder.RunAsync("./dev", "test", "all");

        Assert.True(exitCode == 1, output);
        Assert.EndsWith("7 passed, 1 failed\n", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Run_WithOldNode_NamesTheRequiredVersionBeforeAnyWork()
    {
        _folder.Write("bin/node", "#!/bin/sh\necho v24.11.0\n");

        var (exitCode, output) = await _folder.RunAsync("./dev", "test", "e2e");

        Assert.Equal(2, exitCode);
        Assert.Matches(@"^dev: .*Node\.js 26", output);
    }

    [Fact]
    public async Task Help_OfEveryTask_NeitherInstallsNorBuilds()
    {
        foreach (var program in (string[])["dotnet", "apt-get", "npm"])
            _folder.Write($"bin/{program}", "#!/bin/sh\necho \"$0\" >>called\n");
        _folder.Write("bin/python3", "#!/bin/sh\necho usage\n");
        _folder.Write("called", "");
        var tasks = (await _folder.RunAsync("./dev", "help")).Output.Split('\n')
            .Where(line => line.StartsWith("./dev ", StringComparison.Ordinal)).Select(line => line.Split(' ')[1])
            .ToList();

        Assert.Contains("package", tasks);
        foreach (var task in tasks)
        {
            var (exitCode, output) = await _folder.RunAsync("./dev", task, "--help");
            Assert.True(exitCode == 0 && output.Length > 0, $"{task}: {output}");
        }
        Assert.Empty((await _folder.RunAsync("cat", "called")).Output);
    }

    [Fact]
    public async Task RunOne_WithUnknownProjectOrClass_SuggestsClosestFirst()
    {
        var project = await _folder.RunAsync("./dev", "t", "Lots");
        var known = await _folder.RunAsync("./dev", "t", "good", "Thnig");

        Assert.Equal((2, 2), (project.ExitCode, known.ExitCode));
        Assert.Contains("Available projects: Lost ", project.Output, StringComparison.Ordinal);
        Assert.Contains("Available classes: ThingTests", known.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task RunOne_WhenNoFileChanged_SkipsBuild()
    {
        const string ran = "ran --filter-class *thing*\n";

        var first = await _folder.RunAsync("./dev", "t", "Good", "thing");
        var second = await _folder.RunAsync("./dev", "t", "Good", "thing");
        _folder.Write("src/b", "");
        var third = await _folder.RunAsync("./dev", "t", "Good", "thing");

        Assert.StartsWith("building\n" + ran, first.Output, StringComparison.Ordinal);
        Assert.StartsWith(ran, second.Output, StringComparison.Ordinal);
        Assert.StartsWith("building\n" + ran, third.Output, StringComparison.Ordinal);
    }
}
