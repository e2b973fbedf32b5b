using System.Collections.Concurrent;
using System.Net.Sockets;
using Millrace.Core.Tickets;
using Millrace.Core.WorkerProtocol;
using Millrace.Imaging.Conversions;

namespace Millrace.Worker.Tests.Leases;

/// <summary>An in-memory edge link that serves source images and records the worker's calls.</summary>
internal sealed class MemoryEdge : IEdgeLink
{
    private readonly ConcurrentDictionary<Guid, Waiting> _waiting = new();

    public ClaimStatus FetchStatus { get; set; } = ClaimStatus.Granted;

    /// <summary>The exception that a fetch throws, or null if fetches succeed.</summary>
    public Exception? Unreachable { get; set; }

    /// <summary>The duration of each fetch.</summary>
    public TimeSpan FetchTime { get; set; }

    /// <summary>The number of result deliveries that fail before one succeeds.</summary>
    public int DeliveriesLost { get; set; }

    /// <summary>Whether clients have disconnected, so that results are not accepted.</summary>
    public bool IsClientDisconnected { get; set; }

    public TimeSpan Remaining { get; set; } = Doubles.WaitTimeout;

    public ConcurrentQueue<Guid> Fetches { get; } = [];

    public ConcurrentQueue<Guid> ReleasedClaims { get; } = [];

    public ConcurrentQueue<Guid> Delivered { get; } = [];

    /// <summary>Called when a conversion starts in a kernel.</summary>
    public Action<Ticket>? OnStarted { get; set; }

    public void Hold(Ticket ticket, byte[] source, byte[]? watermark = null) =>
        _waiting[ticket.Id] = new Waiting(source, watermark);

    public Task<ConversionOutcome> WaitForOutcomeAsync(Ticket ticket) =>
        _waiting[ticket.Id].Outcome.Task.WaitAsync(Doubles.WaitTimeout);

    public Task WaitForStartAsync(Ticket ticket) => _waiting[ticket.Id].Started.Task.WaitAsync(Doubles.WaitTimeout);

    public Task WaitForFetchAsync(Ticket ticket) => _waiting[ticket.Id].Fetched.Task.WaitAsync(Doubles.WaitTimeout);

    public async Task<ClaimResult> FetchAsync(Ticket ticket, CancellationToken cancellationToken)
    {
        Fetches.Enqueue(ticket.Id);
        if (Unreachable is not null) throw Unreachable;
        if (FetchTime > TimeSpan.Zero) await Task.Delay(FetchTime, TimeProvider.System, cancellationToken);
        var held = _waiting[ticket.Id];
        held.Fetched.TrySetResult();
        return FetchStatus == ClaimStatus.Granted
            ? new ClaimResult(FetchStatus, held.Source, held.Watermark ?? [], Remaining)
            : new ClaimResult(FetchStatus);
    }

    public ValueTask NotifyStartedAsync(Ticket ticket)
    {
        _waiting[ticket.Id].Started.TrySetResult();
        OnStarted?.Invoke(ticket);
        return ValueTask.CompletedTask;
    }

    public IOException DeliveryFailure { get; set; } = new("The connection to the edge was interrupted.");

    public Task<bool> DeliverAsync(Ticket ticket, ConversionOutcome outcome, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (DeliveriesLost-- > 0) throw DeliveryFailure;
        if (IsClientDisconnected) return Task.FromResult(false);
        Delivered.Enqueue(ticket.Id);
        _waiting[ticket.Id].Outcome.TrySetResult(outcome);
        return Task.FromResult(true);
    }

    public ValueTask ReleaseClaimAsync(Ticket ticket)
    {
        ReleasedClaims.Enqueue(ticket.Id);
        return ValueTask.CompletedTask;
    }

    public static IOException Refused() => new("Refused.", new SocketException((int)SocketError.ConnectionRefused));

    private sealed record Waiting(byte[] Source, byte[]? Watermark)
    {
        public TaskCompletionSource<ConversionOutcome> Outcome { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Fetched { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Started { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
