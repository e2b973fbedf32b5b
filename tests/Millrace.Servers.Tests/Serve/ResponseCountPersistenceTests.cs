using System.Text;
using System.Text.Json;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Serve;

/// <summary>Tests the response counts that a server reports, and their persistence across restarts.</summary>
public sealed class ResponseCountPersistenceTests
{
    private const string SaveEverySecond = """{ "Service": { "KeepInterval": "00:00:01" } }""";

    private const string SaveEveryHour = """{ "Service": { "KeepInterval": "01:00:00" } }""";

    private static readonly byte[] Photo = TestFiles.Photo("p16-fossa.jpg");

    [Fact]
    public async Task Restart_AfterAKill_KeepsTheMonthlyCountsButNotTheHourlyCounts()
    {
        await using var service = await ServiceProcess.LaunchAsync(SaveEverySecond);
        await service.ConvertToBytesAsync(Photo);
        await service.GetProblemAsync(Photo, "width=none");
        var began = (await WindowsAsync(service))[2].GetProperty("since").GetString();
        var kept = Path.Combine(service.Data.Path, "answers", "answers.edge");
        await Wait.UntilAsync(
            () => File.Exists(kept) && File.ReadAllText(kept).Contains(" 2 0 0 0\n", StringComparison.Ordinal),
            "the response counts are saved");

        await service.KillAndRestartAsync();

        var windows = await WindowsAsync(service);
        Assert.Equal([0, 0, 2], windows.Select(window => window.GetProperty("good").GetInt64()));
        Assert.Equal(began, windows[2].GetProperty("since").GetString());
        Assert.Equal(1, windows[2].GetProperty("budgetLeft").GetDouble());
        Assert.False(windows[0].TryGetProperty("availability", out _));
    }

    [Fact]
    public async Task Start_WithACorruptCountsFile_WarnsAndRestartsFromZero()
    {
        await using var service = await ServiceProcess.LaunchAsync(SaveEveryHour);
        await service.ConvertToBytesAsync(Photo);
        var folder = Directory.CreateDirectory(Path.Combine(service.Data.Path, "answers"));
        await File.WriteAllTextAsync(
            Path.Combine(folder.FullName, "answers.edge"), "millrace answers 1\n", Encoding.ASCII, Cancel);

        await service.KillAndRestartAsync();

        Assert.All(await WindowsAsync(service), window => Assert.Equal(0, window.GetProperty("good").GetInt64()),
            throwIfEmpty: true);
        Assert.Contains("answers.edge is corrupt", service.Process.Errors, StringComparison.Ordinal);
    }

    private static async Task<List<JsonElement>> WindowsAsync(Service service)
    {
        var text = await service.Client.GetStringAsync("/v1/service", Cancel);
        return [.. JsonElement.Parse(text).GetProperty("availability").GetProperty("windows")
            .EnumerateArray()];
    }
}
