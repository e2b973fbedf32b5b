using System.Text;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Commands.Tests.Poison;

/// <summary>End-to-end tests of <c>millrace quarantine --strikes</c>.</summary>
public sealed class PoisonTests(SharedService shared) : IClassFixture<SharedService>
{
    private string Data => shared.Service.Data.Path;

    [Fact]
    public async Task List_WithADataDirectory_PrintsATable()
    {
        var (exitCode, output, errors) = await MillraceProcess.RunAsync(
            ["quarantine", "list", "--strikes", "--data", Data]);

        Assert.True(exitCode == 0, errors);
        Assert.Contains("fingerprint", Encoding.UTF8.GetString(output), StringComparison.Ordinal);
    }

    [Fact]
    public async Task List_WithAnEdgeUrl_PrintsATable()
    {
        var edge = File.ReadAllText(Path.Combine(Data, "operator.url")).Trim();

        var (exitCode, output, errors) = await MillraceProcess.RunAsync(
            ["quarantine", "list", "--edge", edge, "--secret-file", Path.Combine(Data, "operator.secret")]);

        Assert.True(exitCode == 0, errors);
        Assert.Contains("fingerprint", Encoding.UTF8.GetString(output), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("'here' is not a valid URL", "--edge|here|--secret-file|x")]
    [InlineData("--data DIR", "--edge|http://127.0.0.1:9")]
    [InlineData("fingerprint is not valid", "--data|DATA")]
    public async Task Release_WithInvalidArguments_ReportsTheError(string said, string arguments)
    {
        var list = arguments.Replace("DATA", Data, StringComparison.Ordinal).Split('|');
        var fingerprint = "none";

        var (exitCode, _, errors) = await MillraceProcess.RunAsync(
            ["quarantine", "release", "--strikes", fingerprint, .. list]);

        Assert.Equal(2, exitCode);
        Assert.Contains(said, errors, StringComparison.Ordinal);
    }
}
