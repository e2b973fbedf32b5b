using Millrace.Core.Poison;
using Millrace.Imaging.Conversions;
using Millrace.Testing;
using Millrace.Worker.Tests.Leases;

namespace Millrace.Worker.Tests.Jobs;

/// <summary>Tests jobs in which one kernel produces several results from a single decode.</summary>
[Trait("Suite", "engines")]
public sealed class SharedDecodeJobTests
{
    private static readonly byte[] Photo = TestFiles.Photo("p16-fossa.jpg");

    [Fact]
    public async Task Job_WithSharedDecode_MatchesInteractiveResults()
    {
        await using var worker = await JobWorker.StartAsync();
        string[] formats = ["width=300&format=webp", "width=9", "width=300", "width=300&format=png", "width=280"];

        var outcome = await worker.EndAsync(worker.Accept(Photo, formats));

        foreach (var (transform, text) in outcome.Transforms.Zip(formats))
        {
            using var image = (await worker.InteractiveAsync(Photo, text)).Image!;
            Assert.Equal(image.Bytes.ToArray(), worker.Store.Bytes(transform.Result!.Key));
        }
    }

    [Theory]
    [InlineData("next-crash")]
    [InlineData("next-hang")]
    public async Task Job_WhenLaterTransformKillsKernel_KeepsOtherResultsWithOneStrike(string fault)
    {
        await using var worker = await JobWorker.StartAsync(
            pool: RunningWorker.Faulty with { ConversionTimeout = TimeSpan.FromSeconds(2) });
        var record = worker.Accept(BadImage.Faulty(fault), ["width=100", "width=99", "width=98"]);

        var outcome = await worker.EndAsync(record);

        // The fault never affects a kernel's first transform, so the retry in isolation succeeds.
        Assert.Equal([null, null, null], outcome.Transforms.Select(transform => transform.Failure?.Failure));
        var (hash, build) = (record.Source.ContentHash, worker.Pool.Build);
        Assert.Equal(
            fault == "next-hang" ? Fingerprint.ForRequest(hash, build, "width=99") : Fingerprint.ForImage(hash, build),
            Assert.Single(worker.Ledger.Strikes).Fingerprint);
    }

    [Fact]
    public async Task Job_WhenLaterTransformCrashesWhileLedgerIsDown_IsRetriedInIsolation()
    {
        await using var worker = await JobWorker.StartAsync();
        worker.Ledger.WriteError = new IOException("The ledger is unavailable.");

        var outcome = await worker.EndAsync(worker.Accept(BadImage.Faulty("next-crash"), ["width=100", "width=99"]));

        var failures = outcome.Transforms.Select(transform => transform.Failure?.Failure);
        Assert.Equal([null, null], failures);
    }

    [Fact]
    public async Task Job_WithQuarantinedTransform_ExcludesItFromSharedDecode()
    {
        await using var worker = await JobWorker.StartAsync();
        var record = worker.Accept(BadImage.Faulty("next-crash"), ["width=100", "width=99"]);
        var banned = Fingerprint.ForRequest(record.Source.ContentHash, worker.Pool.Build, "width=99");
        foreach (var id in (byte[])[1, 2])
        {
            await worker.Ledger.AddStrikeAsync(
                new(new Guid(id, 0, 0, new byte[8]), banned, "tenant", CrashCause.Deadline, "worker",
                    TimeProvider.System.GetUtcNow(), null, WorkKind.None, new(Round: 1, IsIsolated: true)),
                Cancel);
        }

        var outcome = await worker.EndAsync(record);

        Assert.NotNull(outcome.Transforms[0].Result);
        Assert.Equal(ConversionFailure.Quarantined, outcome.Transforms[1].Failure?.Failure);
        Assert.Equal(2, worker.Ledger.Strikes.Count);
    }
}
