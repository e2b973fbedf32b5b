using System.Diagnostics;
using System.Globalization;
using Millrace.Edge.Delivery.Cache;
using Millrace.Engines;
using Millrace.Testing;
using Millrace.Victim.Caches;

namespace Millrace.Edge.Tests.Delivery;

/// <summary>Starts the image cache on a directory with many files, in a process with a memory limit.</summary>
public sealed class FullCacheTests : IDisposable
{
    private const int Files = 30_000;

    private readonly string _folder = Directory.CreateTempSubdirectory("millrace-pictures-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Start_WithMoreFilesThanMemoryAllows_KeepsNewestAndStaysUsable()
    {
        var report = await RunAsync(memoryBytes: 32 << 20);

        Assert.InRange(report["files"], Files / 3, Files * 2 / 3);
        Assert.Equal(Files - report["files"] + 1, report["oldest"]);
        Assert.Equal(3115, report["logged"]);
        Assert.Equal((report["stored"], 0), (report["purged"], report["left"]));
    }

    [Fact]
    public async Task Start_WithEnoughMemory_KeepsAllFilesInSmallEntries()
    {
        const int baseBytes = 500_000;

        var report = await RunAsync(memoryBytes: 1L << 30);

        Assert.Equal((Files, Files + 1), (report["files"], report["purged"]));
        Assert.DoesNotContain("logged", report);
        Assert.InRange(report["heap"], 0, baseBytes + (Files * 110));
    }

    private async Task<Dictionary<string, long>> RunAsync(long memoryBytes)
    {
        for (var number = 1; number <= Files; number++)
        {
            var file = new CacheFileInfo(number, (UInt128)number, NumberedImageCache.GetLabels(number), 0);
            var path = Path.Combine(_folder, file.Path);
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.OpenHandle(path, FileMode.CreateNew, FileAccess.Write).Dispose();
        }
        await using var victim = new ChildProcess(
            new ProcessStartInfo("dotnet", [TestFiles.Victim, "cache", "memory", _folder])
            {
                Environment = { ["DOTNET_GCTotalPhysicalMemory"] = FormattableString.Invariant($"0x{memoryBytes:x}") },
            });
        var report = new Dictionary<string, long>();
        while (await victim.ReadLineAsync() is { } line)
        {
            if (line.Split(' ') is not [var name, var value]) return report;
            report.Add(name, long.Parse(value, CultureInfo.InvariantCulture));
        }
        var exitCode = await victim.WaitForExitAsync();
        throw new InvalidOperationException($"The process exited with {exitCode}. {victim.Errors}");
    }
}
