using System.Text;
using System.Text.Json;
using Microsoft.Extensions.Options;
using Millrace.Core.Objects;
using Millrace.Core.Usage;
using Millrace.Storage.Files;
using Millrace.Testing;

namespace Millrace.Commands.Tests.Doctor;

/// <summary>Runs <c>millrace doctor</c> on a store in which an edge has stopped delivering its usage.</summary>
public sealed class BlockedSealingTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Doctor_WithBillingsSettingsOrUrl_FailsUntilTheEpochIsDeclaredLost()
    {
        var began = TimeProvider.System.GetUtcNow().AddHours(-3);
        var epoch = began.ToUnixTimeMilliseconds();
        await StoreAsync(new("edge-1", epoch, began, 0, began, HasEnded: false));
        string[] settings = ["--settings", WriteSettings()];

        var blocked = await RunDoctorAsync(settings);
        var declared = await MillraceProcess.RunAsync(
            ["bill", "declare-lost", "edge-1", $"{epoch}", "--reason", "restore", .. settings]);
        var repaired = await RunDoctorAsync(settings);

        Assert.Equal((1, 0, 0), (blocked.ExitCode, declared.ExitCode, repaired.ExitCode));
        Assert.Matches($"BAD  billing: .*edge-1, epoch {epoch}", blocked.Output);
        Assert.Matches("BAD  member .*bill status", blocked.Output);
        Assert.Contains("ok   billing", repaired.Output, StringComparison.Ordinal);
    }

    private static async Task<(int ExitCode, string Output)> RunDoctorAsync(string[] settings)
    {
        await using var bill = MillraceProcess.Start(["bill", "--urls", "http://127.0.0.1:0", .. settings]);
        using var client = await bill.ConnectAsync();
        await Wait.UntilAsync(async () =>
        {
            using var response = await client.GetAsync("/health/ready", Cancel);
            return response.IsSuccessStatusCode;
        });
        var (exitCode, output, _) = await MillraceProcess.RunAsync(["doctor", "--members", bill.Url, .. settings]);
        return (exitCode, Encoding.UTF8.GetString(output));
    }

    private async Task StoreAsync(UsageEpoch checkpoint)
    {
        using var store = new FileObjectStore(
            Options.Create(new FileObjectStoreOptions { Folder = _folder["objects"] }), TimeProvider.System,
            () => Guid.CreateVersion7(TimeProvider.System.GetUtcNow()));
        var key = UsageKeys.Epoch(checkpoint.Recorder, checkpoint.Epoch);
        await store.PutAsync(key, UsageSerializer.Write(checkpoint), PutMode.Create, Cancel);
    }

    private string WriteSettings() => _folder.Write("bill.json", JsonSerializer.SerializeToUtf8Bytes(
        new Dictionary<string, string>
        {
            ["Storage:Files:Folder"] = _folder["objects"],
            ["Billing:WorkFolder"] = _folder["work"],
            ["Management:Store:File"] = _folder["management.db"],
            ["Management:Store:SealFile"] = _folder["management.seal"],
        }));
}
