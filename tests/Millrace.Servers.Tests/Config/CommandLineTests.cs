using Millrace.Testing;

namespace Millrace.Servers.Tests.Config;

/// <summary>Verifies that command-line errors name the invalid value and the allowed range.</summary>
public sealed class CommandLineTests
{
    [Theory]
    [InlineData(
        "usage export --from 2026-11-24 --to 2026-11-25 --form stripe --patience x",
        "--patience: 'x' is not an integer")]
    [InlineData("health --timeout 61", "--timeout: '61' is not an integer from 1 to 60")]
    [InlineData(
        "jobs submit . --output . --transform a:width=1 --concurrency 1.5", "--concurrency: '1.5' is not an integer")]
    public async Task IntegerOption_WithAnInvalidValue_NamesTheValue(string line, string said)
    {
        var (exitCode, _, errors) = await MillraceProcess.RunAsync(line.Split(' '));

        Assert.Equal(2, exitCode);
        Assert.Contains(said, errors, StringComparison.Ordinal);
        Assert.DoesNotContain("   at ", errors, StringComparison.Ordinal);
    }
}
