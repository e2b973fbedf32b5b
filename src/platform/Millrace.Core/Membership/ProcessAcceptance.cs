using System.Diagnostics.Metrics;

namespace Millrace.Core.Membership;

/// <summary>Records whether the rest of the region accepts this process. Thread-safe.</summary>
public sealed class ProcessAcceptance
{
    private readonly PeerAcceptance[] _peers;

    public ProcessAcceptance(IMeterFactory meters, TimeProvider time)
    {
        Broker = new("broker", "RabbitMQ rejected this process. Check its user, password, certificates, virtual host "
            + "and queue settings (event 4101 in the log).", time);
        Edge = new("edge", "A running edge rejected this worker, or cannot be reached from it. Check --secret-file, "
            + "the certificates and the firewall (events 2030 and 2034 in the log).", time);
        Worker = new("worker", "A worker reported that it cannot connect to this edge. Check --advertise, "
            + "--secret-file and the certificates (event 3039 in the log).", time);
        Management = new(
            "management", "The management service rejected this process. Check --feed-secret-file.", time);
        Store = new("store", "The object store rejected this process. Check the Storage settings.", time);
        Ledger = new("ledger", "The usage ledger rejected this process. Check the Ledger settings.", time);
        _peers = [Broker, Edge, Worker, Management, Store, Ledger];
        meters.Create("Millrace.Process").CreateObservableGauge(
            "millrace.process.rejected", Measure,
            description: "Whether a peer's latest response rejected this process (1) or not (0). An outage is not a "
                + "rejection. Absent until the peer has responded.");
    }

    public PeerAcceptance Broker { get; }

    /// <summary>Whether edges accept this worker.</summary>
    public PeerAcceptance Edge { get; }

    /// <summary>Whether workers reach this edge at its advertised address.</summary>
    public PeerAcceptance Worker { get; }

    public PeerAcceptance Management { get; }

    public PeerAcceptance Store { get; }

    public PeerAcceptance Ledger { get; }

    /// <summary>The names of the peers that currently reject this process.</summary>
    public IReadOnlyList<string> RejectedBy => [.. _peers.Where(peer => peer.IsRejected).Select(peer => peer.Name)];

    /// <inheritdoc cref="PeerAcceptance.NotReadyReason"/>
    public string? NotReadyReason => _peers.OrderByDescending(peer => peer.IsRejected)
        .Select(peer => peer.NotReadyReason).FirstOrDefault(reason => reason is not null);

    private IEnumerable<Measurement<int>> Measure() =>
        from peer in _peers
        where peer.WasAccepted || peer.IsRejected
        select new Measurement<int>(peer.IsRejected ? 1 : 0, new KeyValuePair<string, object?>("by", peer.Name));
}
