using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Telemetry;

public sealed class LogFilterTests
{
    private const string RequestLog = "Millrace.Edge.Http.Telemetry.RequestLog";

    [Fact]
    public async Task LogLevel_ForACategory_AppliesToThatClass()
    {
        await using var service = await ServiceProcess.LaunchAsync(
            ["--log", "json"], "{}",
            ("Logging__LogLevel__Default", "None"), ($"Logging__LogLevel__{RequestLog}", "Information"));

        await service.GetProblemAsync("not an image"u8.ToArray());

        await Wait.UntilAsync(() => service.Process.Errors.Contains('\n'), "the request is logged");
        Assert.Contains($"\"Category\":\"{RequestLog}\"", service.Process.Errors, StringComparison.Ordinal);
    }
}
