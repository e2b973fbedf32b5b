using System.Text;
using Millrace.Testing;

namespace Millrace.Commands.Tests.Doctor;

public sealed class RuntimeVersionTests
{
    [Fact]
    public async Task Doctor_PrintsTheVersionOfTheRuntime()
    {
        var (_, output, _) = await MillraceProcess.RunAsync(["doctor"]);

        Assert.Matches(@"runtime: \.NET \d+\.\d+\.\d+", Encoding.UTF8.GetString(output));
    }
}
