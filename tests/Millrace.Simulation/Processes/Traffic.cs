using Millrace.Core.Identity;
using Millrace.Core.Plans;
using Millrace.Core.Tickets;
using Millrace.Simulation.Checkers;
using Millrace.Simulation.VirtualTime;

namespace Millrace.Simulation.Processes;

/// <summary>
/// The simulated clients. They send requests with changing API keys, occasionally disconnect, and check the responses.
/// Faults are never injected into the clients.
/// </summary>
internal sealed class Traffic(Region region)
{
    /// <summary>The rate limit of each tenant, in requests per second.</summary>
    public const double PerSecond = 3;

    /// <summary>The burst limit of each tenant, in requests.</summary>
    public const int Burst = 6;

    private const int TenantCount = 3;
    private const int ChangesMax = 7;
    private const int SequentialCopies = 4;

    // An image that crashes on every second attempt needs more copies, because acquittals remove some of its strikes.
    private const int IntermittentCopies = 8;
    private const int BlamedMax = 2;
    private const string Plan = "free";

    private static readonly TenantLimits Limits = new()
    {
        RequestsPerSecond = PerSecond,
        Burst = Burst,
        InFlight = 1000,
        JobsOpen = 1000,
        BytesMax = 1 << 20,
        PixelsMax = 1L << 30,
        Lanes = Lanes.Images,
        Retention = TimeSpan.FromDays(7),
    };

    private readonly List<(string Tenant, KeyEntry Key, bool IsRevoked)> _keys = [];
    private readonly List<SimImage> _images = [];
    private readonly Dictionary<Guid, SimRequest> _jobs = [];
    private readonly Timeline _line = region.Line;
    private readonly SimProcess _client = new(region.Line, "client", TimeSpan.Zero)
    {
        OnUnexpectedException = fault => region.Checker.ReportException("client", fault),
    };

    private int _keyNumber;
    private int _idempotencyKeys;

    /// <summary>The number of requests in flight. A request ends with a response or with a crash of its edge.</summary>
    public int Open { get; private set; }

    /// <summary>The number of images that still have sequential copies to send.</summary>
    public int PendingSequences { get; private set; }

    /// <summary>The accepted jobs, by job ID.</summary>
    public IReadOnlyDictionary<Guid, SimRequest> Accepted => _jobs;

    /// <summary>The number of responses with each outcome.</summary>
    public SortedDictionary<string, int> Outcomes { get; } = new(StringComparer.Ordinal);

    /// <summary>Creates the initial plan, tenants and keys.</summary>
    public void CreateAccounts()
    {
        region.Management.Put(new PlanEntry { Revision = 0, Plan = Plan, Limits = Limits });
        foreach (var tenant in Tenants)
        {
            region.Management.Put(
                new TenantEntry { Revision = 0, Tenant = tenant, Plan = Plan, State = TenantState.Active });
            CreateKey(tenant);
            CreateKey(tenant);
        }
    }

    private static IEnumerable<string> Tenants => Enumerable.Range(0, TenantCount).Select(number => $"tenant-{number}");

    /// <summary>Creates and revokes a random number of keys.</summary>
    public void ChangeKeys()
    {
        for (var change = _line.Chance.Next(1, ChangesMax); change > 0; change--)
        {
            if (_line.Hits(0.6)) CreateKey($"tenant-{_line.Chance.Next(TenantCount)}");
            else RevokeKey();
        }
    }

    /// <summary>Sends more requests than one tenant's limit allows, to all edges concurrently.</summary>
    public void Flood()
    {
        var (tenant, key, _) = _keys[0];
        var image = region.Images.Add(SimImageKind.Harmless);
        foreach (var edge in region.Edges)
        {
            for (var request = 0; request < Burst; request++)
                Send(new SimRequest(_client.NewId(), tenant, key.Hash, image, IsJob: false), edge, hangsUp: false);
        }
    }

    /// <summary>Sends one random request.</summary>
    public void SendAny()
    {
        var kind = _line.Chance.Next(20) switch
        {
            0 => SimImageKind.Crashes,
            1 => _line.Hits(0.5) ? SimImageKind.Spins : SimImageKind.Hangs,
            2 => SimImageKind.KillsWorker,
            _ => SimImageKind.Harmless,
        };
        var isCopy = _images.Count > 0 && _line.Hits(0.3);
        var image = isCopy ? _images[_line.Chance.Next(_images.Count)] : region.Images.Add(kind);
        if (!isCopy) _images.Add(image);
        var request = Request(image, isJob: _line.Hits(0.3), mayBeRevoked: true);
        Send(request, AnyEdge(), hangsUp: _line.Hits(0.1));
    }

    /// <summary>
    /// Sends a request with a new image and a valid key. The request must be served, because faults have stopped.
    /// </summary>
    public void SendValid(SimImageKind kind, bool isJob) =>
        Send(Request(region.Images.Add(kind), isJob, mayBeRevoked: false), AnyEdge(), hangsUp: false);

    /// <summary>Sends copies of a poison image to all edges concurrently.</summary>
    public void SendPoisonConcurrently(SimImageKind kind)
    {
        var poison = region.Images.Add(kind);
        foreach (var edge in region.Edges)
        {
            for (var copy = 0; copy < 3; copy++)
                Send(Request(poison, false, mayBeRevoked: false), edge, hangsUp: false);
        }
    }

    /// <summary>Sends copies of a poison image sequentially, leaving time for each strike to propagate.</summary>
    public void SendPoisonSequentially(SimImageKind kind) => SendSequentially(
        region.Images.Add(kind, isSequential: true),
        kind == SimImageKind.KillsWorkerByTurns ? IntermittentCopies : SequentialCopies);

    /// <summary>Resends harmless images that may have received a strike, twice each and sequentially.</summary>
    public void SendBlamedAgain()
    {
        var blamed = _images.Where(image => image.Kind == SimImageKind.Harmless && region.IsBlamed(image));
        foreach (var image in blamed.Take(BlamedMax).ToArray()) SendSequentially(image, 2);
    }

    private void SendSequentially(SimImage image, int left)
    {
        PendingSequences++;
        SendNext(image, left);
    }

    private void SendNext(SimImage image, int left)
    {
        if (left == 0)
        {
            PendingSequences--;
            return;
        }
        Send(Request(image, false, mayBeRevoked: false), AnyEdge(), hangsUp: false,
            () => _client.After(TimeSpan.FromSeconds(2), () => SendNext(image, left - 1)));
    }

    private EdgeHost AnyEdge() => region.Edges[_line.Chance.Next(region.Edges.Count)];

    private SimRequest Request(SimImage image, bool isJob, bool mayBeRevoked)
    {
        var usable = _keys.Where(key => mayBeRevoked || !key.IsRevoked).ToArray();
        // Prefer the newest key, because edges are least likely to know it yet.
        var (tenant, entry, _) = _line.Hits(0.5) ? usable[^1] : usable[_line.Chance.Next(usable.Length)];
        var idempotency = isJob && _line.Hits(0.5) ? $"key-{_idempotencyKeys++}" : null;
        return new SimRequest(_client.NewId(), tenant, entry.Hash, image, isJob, idempotency);
    }

    private void Send(SimRequest request, EdgeHost post, bool hangsUp, Action? then = null)
    {
        if (post.Current is not { } edge)
        {
            if (then is not null) _client.After(TimeSpan.Zero, then);
            return;
        }
        var sentAt = _line.Now;
        region.Tickets[request.Id] = request.Picture;
        var (image, what) = (request.Picture, request.IsJob ? "job" : "request");
        var to = edge.Process.Name;
        _client.Log($"{what} {request.Id} of {request.Tenant} to {to}: {image.Hash[..6]} {image.Kind}");
        Open++;
        var hangingUp = new CancellationTokenSource();
        var isOver = false;
        edge.Process.Died += End;
        edge.Process.After(region.Line.Between(0.1, 2), () =>
        {
            var serving = edge.ServeAsync(request, hangingUp.Token);
            edge.Process.Watch(AwaitResponseAsync(serving));
        });
        if (hangsUp) edge.Process.After(_line.Between(5, 400), hangingUp.Cancel);

        async Task AwaitResponseAsync(Task<SimResponse> serving)
        {
            try
            {
                CheckResponse(request, await serving, sentAt);
            }
            catch (OperationCanceledException) when (hangingUp.IsCancellationRequested)
            {
                _client.Log($"disconnected from {request.Id}");
            }
            finally
            {
                End();
            }
        }

        void End()
        {
            if (isOver) return;
            isOver = true;
            Open--;
            region.Order.RecordRequestEnded(request.IsJob ? Guid.Empty : request.Id);
            edge.Process.Died -= End;
            if (then is not null) _client.After(TimeSpan.Zero, then);
        }
    }

    private void CheckResponse(SimRequest request, SimResponse answer, TimeSpan sentAt)
    {
        _client.Log($"response to {request.Id}: {answer.Word}");
        Outcomes[answer.Word] = Outcomes.GetValueOrDefault(answer.Word) + 1;
        if (answer.Job != Guid.Empty) Accept(request, answer.Job);
        else if (answer.Word == "converted") CheckResult(request, answer.Made!, sentAt);
        else if (!answer.IsRejected) CheckFailure(request, answer.Word);
        else if (region.Faults.IsSettled && answer.Word is not "rate" and not "quarantined")
            region.Checker.ReportViolation("service", $"{request.Id:N} was rejected after recovery: {answer.Word}");
    }

    private void Accept(SimRequest request, Guid job)
    {
        _jobs[job] = request;
        region.Tickets[job] = request.Picture;
    }

    private void CheckResult(SimRequest request, byte[] made, TimeSpan sentAt)
    {
        region.Acquittals.RecordSuccess(request.Picture.Hash, sentAt);
        if (request.Picture.Kind is not SimImageKind.Harmless and not SimImageKind.KillsWorkerByTurns)
            region.Checker.ReportViolation("result", $"{request.Id:N} succeeded with a poison image");
        if (!made.AsSpan().SequenceEqual(request.Picture.ExpectedResult))
            region.Checker.ReportViolation("result", $"{request.Id:N} received the result of another image");
    }

    private void CheckFailure(SimRequest request, string word)
    {
        if (request.Picture.Kind != SimImageKind.Harmless) return;
        var isPoison = word is "KernelCrashed" or "KernelDeadline" or "KernelOutOfMemory" or "Quarantined";
        if (isPoison)
            region.Checker.ReportViolation("bystander", $"{request.Id:N} has a harmless image but failed with {word}");
        // After recovery, only repeated interruptions may fail a request. A request that times out now had part of
        // its time without faults.
        if (region.Faults.IsSettled && (word is not ("WorkerLost" or "ImageHeld") || !region.IsBlamed(request.Picture)))
        {
            region.Checker.ReportViolation(
                "service", $"{request.Id:N} has a harmless image but failed after recovery: {word}");
        }
    }

    private void CreateKey(string tenant)
    {
        var number = _keyNumber++;
        var key = new KeyEntry
        {
            Revision = 0,
            Hash = KeyHash.Compute($"key-{number}"),
            Id = $"key_{number}",
            Tenant = tenant,
            Scopes = KeyScopes.All,
        };
        region.Management.Put(key);
        region.Keys.RecordCreated(key.Hash);
        _keys.Add((tenant, key, false));
    }

    private void RevokeKey()
    {
        // The two initial keys of each tenant are never revoked.
        var number = (TenantCount * 2) + _line.Chance.Next(Math.Max(1, _keys.Count - (TenantCount * 2)));
        if (number >= _keys.Count || _keys[number].IsRevoked) return;
        var (tenant, key, _) = _keys[number];
        region.Management.Put(key with { IsRemoved = true });
        region.Keys.Revoked(key.Hash);
        _keys[number] = (tenant, key, true);
    }
}
