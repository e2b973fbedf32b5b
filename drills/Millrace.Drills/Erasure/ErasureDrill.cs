using System.Text.Json.Nodes;
using Millrace.Drills.Checkers;
using Millrace.Drills.Running;
using Millrace.Harness.Load;
using Millrace.Harness.Running;

namespace Millrace.Drills.Erasure;

/// <summary>A drill that kills edges while a marketplace erases some of its sellers, and others keep working.</summary>
internal sealed class ErasureDrill(
    DrillContext context, MarketplaceClient client, ErasureAudit audit, CancellationToken cancellationToken)
{
    private const int EdgeCount = 2;
    private const double BystanderPauseSeconds = 20;
    private static readonly TimeSpan EventTimeout = TimeSpan.FromMinutes(5);

    private static readonly ErasureRound[] Rounds =
    [
        new(Milestone.OriginalGone, Victims.Accepting, Sequel.Polls),
        new(Milestone.JobGone, Victims.Both, Sequel.Polls),
        new(Milestone.OriginalGone, Victims.Both, Sequel.ErasesTheFolder),
        new(Milestone.OriginalGone, Victims.Other, Sequel.NeverAsksAgain),
        new(Milestone.OriginalGone, Victims.Both, Sequel.NeverAsksAgain),
    ];

    private readonly List<Seller> _erased = [];
    private readonly List<Seller> _bystanders = [];

    public static Drill Drill { get; } = new(
        "erasure", "When edges are killed during an erasure, it finishes even if nobody asks again. Once it is "
        + "complete, neither the bucket nor any cache has its files, results or contexts, and all else is intact.",
        ActAsync)
    {
        HasPackagedSettings = true,
        WantsWebhooks = true,
        Load = new() { ConversionsPerSecond = 1, JobsPerSecond = 0.2, Tenants = 2, IsFixed = true },

        // Both edges are killed at the same time.
        Limits = DrillLimits.DurabilityOnly,
    };

    private static async Task ActAsync(DrillContext context, CancellationToken cancellationToken)
    {
        var region = context.Region.Region;
        var spares = region.Edges.Skip(EdgeCount).ToList();
        using var client = await CreateClientAsync(context, cancellationToken);
        var caches = region.Edges.Take(EdgeCount).ToDictionary(
            edge => edge.Name,
            edge => Path.Combine(region.Options.UsageFolder, edge.Name, ShippedSettings.EdgeCache));
        var audit = new ErasureAudit(context, client, new(region.Store!, caches), cancellationToken);

        // A slow receiver keeps deliveries in flight, which their sender could write back after the erasure.
        region.WebhookReceiver!.SetMode(client.Tenant, ReceiverMode.Ponders);
        foreach (var edge in spares) await edge.StopAsync();
        await new ErasureDrill(context, client, audit, cancellationToken).RunAsync();
        foreach (var edge in spares) await region.RestartAsync(edge, cancellationToken);
    }

    // The key is created last, so an edge that accepts it also has the endpoint and the signing pair.
    private static async Task<MarketplaceClient> CreateClientAsync(
        DrillContext context, CancellationToken cancellationToken)
    {
        var region = context.Region;
        JsonNode? pair = null;
        var callers = await region.CreateCallersAsync(
            $"marketplace {context.Random.Next()}", 1, cancellationToken, async name =>
            {
                var tenant = await region.CreateWebhookTenantAsync(name, cancellationToken);
                pair = await region.Region.Management!.SendAsync(
                    HttpMethod.Post, $"/admin/v1/tenants/{tenant}/signing-pairs", null, cancellationToken);
                return tenant;
            });
        return new([.. region.EdgeAddresses.Take(EdgeCount)], callers[0], pair!, context.Time, cancellationToken);
    }

    private async Task RunAsync()
    {
        List<ErasureRound> unfinished = [];
        var rounds = Rounds.ToArray();
        context.Random.Shuffle(rounds);
        foreach (var round in rounds)
        {
            if (await RunRoundAsync(round)) unfinished.Add(round);
        }
        context.Expect(
            "interrupted", unfinished.Exists(round => round.Sequel == Sequel.NeverAsksAgain),
            $"{unfinished.Count} of {rounds.Length} kills left work: {string.Join("; ", unfinished)}");
        await CheckBystandersAsync();
        List<string> remains = [];
        foreach (var seller in _erased) remains.AddRange(await audit.FindRemainsAsync(seller));
        Record("stays erased", _erased.Count, $"{remains.Count} remains of {_erased.Count} folders", remains);
    }

    // Returns whether the kill has left work for the server.
    private async Task<bool> RunRoundAsync(ErasureRound round)
    {
        var seller = new Seller(client, _erased.Count + 1, new Random(context.Random.Next()));
        var bystanders = new Random(context.Random.Next());
        await seller.FillAsync();
        _erased.Add(seller);
        var erasure = new InterruptedErasure(context, client, audit, seller, round, cancellationToken);
        List<string> remains = [];
        await BackgroundActivity.RunAsync(
            stop => AddBystandersAsync(bystanders, stop), async () =>
            {
                await audit.PrepareAsync(seller);
                await erasure.InterruptAsync();
                remains = await erasure.FinishAsync();
            },
            cancellationToken);
        var traces = seller.Stored.Count + seller.Transient.Count;
        Record(seller.Folder, traces, $"{round}: {remains.Count} remains of {traces} traces", remains);
        return erasure.WasUnfinished;
    }

    // The names of these folders begin with that of the first erased folder.
    private async Task AddBystandersAsync(Random random, CancellationToken stop)
    {
        do
        {
            var seller = new Seller(client, 100 + _bystanders.Count, random);
            await seller.FillAsync();
            _bystanders.Add(seller);
        }
        while (await context.TryWaitAsync(BystanderPauseSeconds, stop));
    }

    private async Task CheckBystandersAsync()
    {
        var start = context.Time.GetTimestamp();
        List<string> losses = [];
        foreach (var seller in _bystanders)
        {
            // The event of an upload whose edge was killed is published late.
            var lost = await audit.FindLossesAsync(seller);
            while (lost.Count > 0 && context.Time.GetElapsedTime(start) < EventTimeout)
            {
                await context.WaitAsync(5, cancellationToken);
                lost = await audit.FindLossesAsync(seller);
            }
            losses.AddRange(lost);
        }
        foreach (var seller in _erased.Concat(_bystanders))
            losses.AddRange(await audit.CompareAsync(Seller.GetApiPath(seller.Backdrop), seller.BackdropFile));
        Record("intact", _bystanders.Count, $"{losses.Count} losses in {_bystanders.Count} other folders", losses);
    }

    private void Record(string name, int judged, string text, List<string> violations)
    {
        Console.Out.WriteLine($"  [{Drill.Name}] {name}: {text}");
        context.Results.Add(CheckResult.From(name, judged, text, violations) with { IsSafetyRule = true });
    }
}
