using Millrace.Testing;
using Millrace.Worker.Pool;

namespace Millrace.Worker.Tests.Leases;

/// <summary>Tests a worker that leases two copies of one ticket. An edge grants both fetches.</summary>
[Trait("Suite", "engines")]
public sealed class DuplicateTicketTests
{
    private static readonly byte[] Good = TestFiles.Photo("p16-fossa.jpg");

    private static readonly KernelPoolOptions TwoKernels = RunningWorker.Faulty with
    {
        Kernels = 2,
        DrainTimeout = TimeSpan.FromMilliseconds(50),
    };

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 1)]
    public async Task Ticket_WhileFirstAttemptIsInKernel_IsConvertedOnlyAsNewAttempt(int attempt, int conversions)
    {
        await using var worker = await RunningWorker.StartAsync(TwoKernels);
        var ticket = worker.Ticket(BadImage.Faulty("hang")) with { Attempt = 1 };
        worker.Queue.Put(ticket);
        await worker.Edge.WaitForStartAsync(ticket);
        worker.Edge.Hold(ticket, Good);

        Assert.Null(await worker.Queue.Put(ticket with { Attempt = attempt }).End);

        Assert.Equal(conversions, worker.Edge.Delivered.Count);
        Assert.Empty(worker.Edge.ReleasedClaims);
    }

    [Fact]
    public async Task Copy_AfterResultWasNotDelivered_IsConverted()
    {
        await using var worker = await RunningWorker.StartAsync(TwoKernels);
        (worker.Edge.DeliveriesLost, worker.Edge.DeliveryFailure) = (1, MemoryEdge.Refused());
        var ticket = worker.Ticket(Good);
        await worker.Queue.Put(ticket).End;

        await worker.Queue.Put(ticket).End;

        Assert.Equal(ticket.Id, Assert.Single(worker.Edge.Delivered));
    }
}
