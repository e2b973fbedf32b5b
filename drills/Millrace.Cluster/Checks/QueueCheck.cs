namespace Millrace.Cluster.Checks;

/// <summary>Checks the queue in two parts: process failures under load, and poison images.</summary>
internal static class QueueCheck
{
    public static async Task<Verdict> RunAsync(CheckContext context, CancellationToken cancellationToken)
    {
        var verdict = new Verdict("queue");
        await WarmUp.RunAsync(context, verdict, cancellationToken);
        await LossPart.RunAsync(context, verdict, cancellationToken);
        await PoisonPart.RunAsync(context, verdict, cancellationToken);
        return verdict;
    }
}
