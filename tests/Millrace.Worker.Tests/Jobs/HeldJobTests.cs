using Millrace.Core.Jobs;
using Millrace.Core.Poison;
using Millrace.Imaging.Conversions;
using Millrace.Testing;

namespace Millrace.Worker.Tests.Jobs;

[Trait("Suite", "engines")]
public sealed class HeldJobTests
{
    private static readonly byte[] Photo = TestFiles.Photo("p16-fossa.jpg");

    [Fact]
    public async Task Job_DuringShortHold_IsRequeuedWithoutOutcome()
    {
        await using var worker = await JobWorker.StartAsync();
        var record = await AcceptHeldJobAsync(worker, stalls: 4);

        Assert.True(await worker.LeaseAsync(record) > TimeSpan.Zero);
        Assert.Null(await worker.OutcomeAsync(record));
    }

    [Fact]
    public async Task Job_DuringLongHold_FailsOnlyTheHeldTransform()
    {
        await using var worker = await JobWorker.StartAsync();

        var outcome = await worker.EndAsync(await AcceptHeldJobAsync(worker, stalls: 5));

        Assert.Equal([ConversionFailure.NotWorkedOn, null], outcome.Transforms.Select(each => each.Failure?.Failure));
    }

    private static async Task<JobRecord> AcceptHeldJobAsync(JobWorker worker, int stalls)
    {
        var record = worker.Accept(Photo, ["width=100", "width=99"]);
        var request = Fingerprint.ForRequest(record.Source.ContentHash, worker.Pool.Build, "width=100");
        for (var round = 1; round <= stalls; round++)
        {
            await worker.Ledger.AddStrikeAsync(
                new(new Guid(round, 0, 0, new byte[8]), request, "tenant", CrashCause.Stall, "worker",
                    record.AcceptedAt, request, WorkKind.None, new(round, IsIsolated: round > 1)),
                TestContext.Current.CancellationToken);
        }
        return record;
    }
}
