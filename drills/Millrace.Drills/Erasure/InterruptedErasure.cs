using Millrace.Drills.Faults;
using Millrace.Drills.Running;
using Millrace.Harness.Load;

namespace Millrace.Drills.Erasure;

/// <summary>Erases one seller's folder, and kills edges after the erasure has begun.</summary>
internal sealed class InterruptedErasure(
    DrillContext context, MarketplaceClient client, ErasureAudit audit, Seller seller, ErasureRound round,
    CancellationToken cancellationToken)
{
    private const double KillWithinSeconds = 0.5;
    private const double MilestonePollSeconds = 0.05;
    private const double PollSeconds = 2;

    // An erasure waits for up to a minute, until management drops a dead edge.
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(4);

    // The response to the erasure's request, unless the kill has prevented it.
    private ErasureReply? _response;

    /// <summary>Whether some of the seller's data still existed while the edges were dead.</summary>
    public bool WasUnfinished { get; private set; }

    /// <summary>Requests the erasure, kills the edges, and restarts them.</summary>
    public async Task InterruptAsync()
    {
        var accepting = context.Random.Next(client.Edges.Count);
        var other = (accepting + 1) % client.Edges.Count;
        var delay = context.Random.NextDouble() * KillWithinSeconds;
        var selected = round.Sequel == Sequel.ErasesTheFolder ? seller.Portrait : seller.Folder;
        var race = await seller.PrepareRaceAsync();
        using var body = JsonContent.Create(ErasureReply.CreateRequest(selected, null));
        var request = client.SendAsync(client.Edges[accepting], HttpMethod.Post, ErasureReply.Path, body);

        // The upload must end before the kill, or the erasure would wait for it for 16 minutes.
        await race(client.Edges[other]);
        await WaitForMilestoneAsync(request, client.Edges[other]);
        await context.WaitAsync(delay, cancellationToken);
        List<Target> targets = [];
        if (round.Victims.HasFlag(Victims.Accepting)) targets.Add(GetEdge(accepting));
        if (round.Victims.HasFlag(Victims.Other)) targets.Add(GetEdge(other));
        await context.Faults.InjectAsync(
            new KillFault(targets), async () => WasUnfinished = (await audit.FindTracesAsync(seller)).Count > 0,
            cancellationToken);
        var reply = await request;
        if (reply.Status != 0) _response = ErasureReply.Parse(reply);
    }

    /// <summary>Returns what was left at the final response, or at the time limit if the client awaits none.</summary>
    public async Task<List<string>> FinishAsync()
    {
        if (round.Sequel == Sequel.NeverAsksAgain) return await WaitUntilGoneAsync();
        var last = await PollAsync(round.Sequel == Sequel.Polls ? _response : null);
        return last.Complete
            ? await audit.FindRemainsAsync(seller)
            : [$"the erasure of {seller.Folder} is still waiting for {last.WaitingFor}"];
    }

    private async Task WaitForMilestoneAsync(Task<Reply> request, Uri edge)
    {
        var path = round.Milestone == Milestone.JobGone ? seller.JobResult : Seller.GetApiPath(seller.Portrait);
        var start = context.Time.GetTimestamp();
        while ((await client.SendAsync(edge, HttpMethod.Get, path)).Status != 404)
        {
            if (request.IsCompleted) (await request).EnsureSuccess();
            if (context.Time.GetElapsedTime(start) > TimeLimit)
                throw new TimeoutException($"{path} still exists, although its erasure was accepted.");
            await context.WaitAsync(MilestonePollSeconds, cancellationToken);
        }
    }

    private async Task<ErasureReply> PollAsync(ErasureReply? last)
    {
        var start = context.Time.GetTimestamp();
        while (last is null || (!last.Complete && context.Time.GetElapsedTime(start) < TimeLimit))
        {
            await context.WaitAsync(PollSeconds, cancellationToken);
            var request = ErasureReply.CreateRequest(seller.Folder, last?.Next);
            last = ErasureReply.Parse(await client.PostAsync(ErasureReply.Path, request));
        }
        return last;
    }

    private async Task<List<string>> WaitUntilGoneAsync()
    {
        var start = context.Time.GetTimestamp();
        while (true)
        {
            var remains = await audit.FindRemainsAsync(seller);
            if (remains.Count == 0 || context.Time.GetElapsedTime(start) > TimeLimit) return remains;
            await context.WaitAsync(PollSeconds, cancellationToken);
        }
    }

    private Target GetEdge(int index) => context.Region.Role(context.Region.Region.Edges[index].Name);
}
