using System.Globalization;
using Millrace.Region.Load;

namespace Millrace.Cluster.Checks;

/// <summary>
/// Kills management and its database under load. Every known key must keep working, including at an edge that starts
/// during the outage. The check then creates and revokes keys and measures how quickly the changes reach every edge.
/// </summary>
internal static class IdentityCheck
{
    private const int Tenants = 20;
    private const int KeysEach = 2;
    private const int PerSecond = 20;
    private const int Rounds = 40;
    private const string Query = "width=200";
    private static readonly TimeSpan Short = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan KillAt = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ColdStartAt = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan KnownLimit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan CatchUpLimit = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(15);

    public static async Task<Verdict> RunAsync(CheckContext context, CancellationToken cancellationToken)
    {
        var verdict = new Verdict("identity");
        var management = context.Region.Management!;
        using var probe = new KeyProbe(context.Time);
        var keys = new List<string>();
        for (var i = 0; i < Tenants; i++)
        {
            var tenant = await management.CreateTenantAsync($"tenant {i}", cancellationToken);
            for (var j = 0; j < KeysEach; j++)
            {
                keys.Add(
                    (await management.CreateKeyAsync(tenant, cancellationToken)).Text);
            }
        }
        foreach (var edge in context.EdgeAddresses)
        {
            foreach (var key in keys) await probe.WaitUntilAsync(edge, key, true, KnownLimit, cancellationToken);
        }
        await OutageAsync(context, keys, verdict, probe, cancellationToken);
        await CatchUpAsync(context, verdict, probe, cancellationToken);
        await PropagationAsync(context, verdict, probe, cancellationToken);
        return verdict;
    }

    private static async Task OutageAsync(
        CheckContext context, List<string> keys, Verdict verdict, KeyProbe probe, CancellationToken cancellationToken)
    {
        var management = context.Region.Management!;
        var length = context.Region.IsLong ? Long : Short;
        using var balancer = new Balancer(() => context.EdgeAddresses, RequestTimeout, context.Time);
        var load = ClosedLoop.AtRateAsync(
            (int)length.TotalSeconds * PerSecond, PerSecond,
            index => balancer.ConvertAsync(
                context.Photos.Smallest, Query, $"key {index % keys.Count}", cancellationToken,
                keys[index % keys.Count]),
            context.Time);
        await Task.Delay(KillAt, context.Time, cancellationToken);
        await management.KillAsync();
        Console.Out.WriteLine("Killed PostgreSQL and management.");
        await Task.Delay(ColdStartAt - KillAt - RequestTimeout, context.Time, cancellationToken);
        // Drain the edge first. Otherwise the kill would break open connections, which is unrelated to identity.
        var cold = context.Region.Edges[^1];
        context.Withdrawn = [cold.Name];
        await Task.Delay(RequestTimeout, context.Time, cancellationToken);
        await cold.KillAsync();
        cold = await context.Region.RestartAsync(cold, cancellationToken);
        context.Withdrawn = [];
        var known = 0;
        foreach (var key in keys)
        {
            if (await probe.IsAcceptedAsync(cold.Start.Address, key, cancellationToken)) known++;
        }
        var answers = await load;
        Console.Out.WriteLine($"without management: {Summary.Format(answers)}");
        var failed = answers.Count(answer => !answer.IsConverted);
        verdict.Expect(failed == 0, $"{failed} of {answers.Count} requests failed while management was down");
        verdict.Expect(
            known == keys.Count, $"{known} of {keys.Count} keys work at {cold.Name}, which started during the outage");
        await management.RestartAsync(cancellationToken);
        Console.Out.WriteLine("Restarted PostgreSQL and management.");
    }

    // Edges back off while management is down, so the first change after the outage takes longer than later changes. It
    // is therefore measured separately.
    private static async Task CatchUpAsync(
        CheckContext context, Verdict verdict, KeyProbe probe, CancellationToken cancellationToken)
    {
        var management = context.Region.Management!;
        var tenant = await management.CreateTenantAsync("first after", cancellationToken);
        var (key, id) = await management.CreateKeyAsync(tenant, cancellationToken);
        await WaitForAllEdgesAsync(context, probe, key, true, cancellationToken);
        await management.SendAsync(
            HttpMethod.Delete, $"/admin/v1/tenants/{tenant}/keys/{id}", null, cancellationToken);
        var took = (await WaitForAllEdgesAsync(context, probe, key, false, cancellationToken)).Max();
        verdict.Expect(
            took <= CatchUpLimit,
            $"the first revocation after the outage reached every edge in {took.TotalSeconds:0.0} s");
    }

    private static async Task PropagationAsync(
        CheckContext context, Verdict verdict, KeyProbe probe, CancellationToken cancellationToken)
    {
        var management = context.Region.Management!;
        var tenant = await management.CreateTenantAsync("after", cancellationToken);
        var (made, revoked) = (new List<TimeSpan>(), new List<TimeSpan>());
        for (var round = 0; round < Rounds; round++)
        {
            // Alternate between the replicas. A change made on one must also reach edges that follow the other.
            var replica = round % management.Replicas.Count;
            var (key, id) = await management.CreateKeyAsync(tenant, cancellationToken, replica);
            made.AddRange(await WaitForAllEdgesAsync(context, probe, key, true, cancellationToken));
            await management.SendAsync(
                HttpMethod.Delete, $"/admin/v1/tenants/{tenant}/keys/{id}", null, cancellationToken, replica);
            revoked.AddRange(await WaitForAllEdgesAsync(context, probe, key, false, cancellationToken));
        }
        VerifyLatency("a new key works", made, verdict);
        VerifyLatency("a revoked key is rejected", revoked, verdict);
    }

    private static Task<TimeSpan[]> WaitForAllEdgesAsync(
        CheckContext context, KeyProbe probe, string key, bool taken, CancellationToken cancellationToken) =>
        Task.WhenAll(context.EdgeAddresses.Select(
            edge => probe.WaitUntilAsync(edge, key, taken, KnownLimit, cancellationToken)));

    private static void VerifyLatency(string what, List<TimeSpan> took, Verdict verdict)
    {
        took.Sort();
        var (p50, p99) = (took[took.Count / 2], took[(int)Math.Ceiling(took.Count * 0.99) - 1]);
        verdict.Expect(p99 <= TimeSpan.FromSeconds(2), string.Create(
            CultureInfo.InvariantCulture,
            $"{what} at every edge: p50 {p50.TotalMilliseconds:0} ms, p99 {p99.TotalMilliseconds:0} ms "
            + $"({took.Count} observations)"));
    }
}
