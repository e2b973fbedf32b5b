using System.Globalization;

namespace Millrace.Metering.Tests;

/// <summary>A temporary directory for one test, deleted on disposal.</summary>
internal sealed class TestDirectory : IDisposable
{
    private static int Count;

    public TestDirectory()
    {
        var name = string.Create(
            CultureInfo.InvariantCulture, $"metering-{Environment.ProcessId}-{Interlocked.Increment(ref Count)}");
        Path = Directory.CreateDirectory(System.IO.Path.Combine(AppContext.BaseDirectory, name)).FullName;
    }

    public string Path { get; }

    public void Dispose() => Directory.Delete(Path, recursive: true);
}
