using System.Net;
using System.Security.Cryptography;
using Millrace.Core.Poison;
using Millrace.Core.WorkerProtocol;
using Millrace.Edge.Tests.Dispatch;

namespace Millrace.Edge.Tests.Internal;

/// <summary>An edge counts the strikes that workers report, without reading them from the poison ledger.</summary>
public sealed class StrikeEndpointTests
{
    [Theory]
    [InlineData(null)]
    [InlineData("down")]
    public async Task Convert_AfterTwoReportedStrikes_IsRejected(string? lagReason)
    {
        await using var edge = await DispatchServer.StartAsync();
        using var worker = await FakeWorker.JoinAsync(edge, 1);
        edge.Ledger.LagReason = lagReason;
        var image = await FakeImages.Body(null).ReadAsByteArrayAsync(TestContext.Current.CancellationToken);
        var hash = Convert.ToHexStringLower(SHA256.HashData(image));

        var status = await PostAsync(worker, StrikeReport.Write([CreateStrike(1, hash), CreateStrike(2, hash)]));

        Assert.Equal(HttpStatusCode.NoContent, status);
        Assert.Equal(HttpStatusCode.UnprocessableEntity, (await edge.ConvertAsync(image)).StatusCode);
    }

    [Fact]
    public async Task Post_SameStrikeTwice_CountsOnce()
    {
        await using var edge = await DispatchServer.StartAsync();
        using var worker = FakeWorker.Create(edge, 1);
        var report = StrikeReport.Write([CreateStrike(1, new string('0', 64))]);

        await PostAsync(worker, report);
        await PostAsync(worker, report);

        Assert.Equal(1, Assert.Single(edge.Ledger.List()).Strikes);
    }

    [Fact]
    public async Task Post_InvalidOrUnauthorizedReport_CountsNothing()
    {
        await using var edge = await DispatchServer.StartAsync();
        using var worker = FakeWorker.Create(edge, 1);
        using var untrusted = FakeWorker.Create(edge, 2, secret: "wrong");
        var strike = CreateStrike(1, new string('0', 64));
        var valid = StrikeReport.Write([strike]);
        var release = PoisonEventSerializer.Write(
            new PoisonEvent.Released(strike.Id, strike.Fingerprint, "operator", strike.At));
        byte[][] invalid = [[], [.. "\n"u8], [.. valid, .. "{"u8], release, new byte[StrikeReport.BytesMax + 1]];

        foreach (var report in invalid) Assert.Equal(HttpStatusCode.BadRequest, await PostAsync(worker, report));
        Assert.Equal(HttpStatusCode.Unauthorized, await PostAsync(untrusted, valid));

        Assert.Empty(edge.Ledger.List());
    }

    private static Strike CreateStrike(int number, string hash) => new(
        new Guid(number, 0, 0, new byte[8]), Fingerprint.ForImage(hash, DispatchServer.Build), "open",
        CrashCause.Signal, "w", TimeProvider.System.GetUtcNow(), null, WorkKind.None, new(number, IsIsolated: true));

    private static async Task<HttpStatusCode> PostAsync(FakeWorker worker, byte[] report)
    {
        using var content = new ByteArrayContent(report);
        using var response = await worker.Client.PostAsync(
            WorkerProtocolHttp.StrikesPath, content, TestContext.Current.CancellationToken);
        return response.StatusCode;
    }
}
