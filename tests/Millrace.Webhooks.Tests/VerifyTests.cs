using System.Text.Json;
using Microsoft.Extensions.Time.Testing;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Webhooks.Tests;

/// <summary>Verifies sent messages with the Standard Webhooks reference library for JavaScript.</summary>
[Trait("Suite", "engines")]
public sealed class VerifyTests : IDisposable
{
    private const string Other = "whsec_AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";
    private const string Script = "tests/Millrace.Webhooks.Tests/verify/verify.mjs";
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("millrace-webhooks-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task Message_DuringSecretRotation_VerifiesWithEitherSecret()
    {
        var heard = await SendAndReceiveAsync();

        Assert.Equal("job.succeeded", await VerifyAsync(heard, Sender.Secret));
        Assert.Equal("job.succeeded", await VerifyAsync(heard, Other));
    }

    [Fact]
    public async Task Message_WhenTamperedOrSecretIsWrong_FailsVerification()
    {
        var heard = await SendAndReceiveAsync();
        var changed = heard with { Body = [.. heard.Body.Select(letter => letter == '7' ? (byte)'8' : letter)] };
        var renamed = heard with { Headers = new(heard.Headers) { ["webhook-id"] = "msg_other" } };

        Assert.Null(await VerifyAsync(changed, Sender.Secret));
        Assert.Null(await VerifyAsync(renamed, Sender.Secret));
        Assert.Null(await VerifyAsync(heard, "whsec_" + System.Convert.ToBase64String(new byte[24])));
    }

    // Uses the real time, because the verifier rejects messages that are older than five minutes.
    private async Task<ReceivedWebhook> SendAndReceiveAsync()
    {
        await using var receiver = await Receiver.StartAsync(200);
        await using var sender = Sender.Create(
            _folder, [Sender.Endpoint(receiver.Url) with { Secrets = [Sender.Secret, Other] }],
            new FakeTimeProvider(TimeProvider.System.GetUtcNow()));
        await sender.StartAsync();
        await sender.EnqueueJobAsync();
        return await receiver.NextAsync();
    }

    private static async Task<string?> VerifyAsync(ReceivedWebhook heard, string secret)
    {
        var input = JsonSerializer.Serialize(new { secret, headers = heard.Headers, body = heard.Body });
        var node = await ChildProcess.RunAsync(new("node", [Path.Combine(TestFiles.Root, Script)]), input: input);
        if (node.ExitCode == 0) return node.Output.Trim();
        Assert.True(
            node.Errors.Contains("WebhookVerificationError", StringComparison.Ordinal),
            $"The verifier did not run. It needs: npm ci --prefix {Path.GetDirectoryName(Script)}\n{node.Errors}");
        return null;
    }
}
