using Millrace.Core.Jobs;
using Millrace.Testing;
using Millrace.Worker.Tests.Leases;

namespace Millrace.Worker.Tests.Jobs;

/// <summary>Tests jobs whose conversions are so short that interactive work can wait for them.</summary>
[Trait("Suite", "engines")]
public sealed class BriefJobTests
{
    [Fact]
    public async Task Job_WithShortConversion_MayUseLastKernel()
    {
        await using var worker = await JobWorker.StartAsync();
        var photo = TestFiles.Photo("p16-fossa.jpg");
        var (first, second) = (worker.Accept(photo, ["width=100"]), worker.Accept(photo, ["width=100"]));
        await worker.ClaimAsync(first, JobClaimant.Worker, 1);
        var (reached, going) = (new TaskCompletionSource(), new TaskCompletionSource());

        // The second write of the claim counts the attempt, and happens after the job has acquired a kernel slot.
        var puts = 0;
        worker.Store.OnPut = key =>
        {
            if (key != JobKeys.Claim(first.Tenant, first.Id) || ++puts != 2) return Task.CompletedTask;
            reached.SetResult();
            return going.Task;
        };
        var held = worker.LeaseAsync(first, deliveries: 2);
        try
        {
            await reached.Task.WaitAsync(Doubles.WaitTimeout, Cancel);
            await worker.EndAsync(second).WaitAsync(Doubles.WaitTimeout, Cancel);
        }
        finally
        {
            going.SetResult();
        }
        Assert.Null(await held);
    }
}
