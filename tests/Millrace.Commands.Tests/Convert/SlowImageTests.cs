using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Commands.Tests.Convert;

public sealed class SlowImageTests
{
    private const int Count = 40;

    // This exceeds the time for which a server lets an image wait for a kernel.
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(12);

    [Fact]
    public async Task Directory_WhileOneImageOccupiesTheKernel_ConvertsTheOthersAfterward()
    {
        using var folder = new TemporaryDirectory();
        var photo = TestFiles.Photo("p16-fossa.jpg");
        foreach (var index in Enumerable.Range(0, Count)) folder.Write($"in/{index}.jpg", photo);
        var output = Directory.CreateDirectory(folder["out"]);
        await using var process = MillraceProcess.Start(["convert", folder["in"], folder["out"], "--kernels", "1"]);
        await Wait.UntilAsync(() => output.EnumerateFiles("*.jpg*").Any(), "the first image is converted");

        var kernels = process.GetKernels();
        foreach (var kernel in kernels) Signals.TrySend(kernel, Signals.Stop);
        await Task.Delay(Pause, TimeProvider.System, Cancel);
        foreach (var kernel in kernels) Signals.TrySend(kernel, Signals.Continue);

        Assert.True(await process.WaitForExitAsync() == 0, process.Errors);
        Assert.Contains($"{Count} converted, 0 failed", process.Errors, StringComparison.Ordinal);
    }
}
