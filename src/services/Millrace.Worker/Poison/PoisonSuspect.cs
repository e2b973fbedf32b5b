using Millrace.Core.Poison;
using Millrace.Core.Tickets;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Worker.Kernels;

namespace Millrace.Worker.Poison;

/// <summary>The data used to look up a leased image in the poison ledger.</summary>
/// <param name="Image">The fingerprint of the image, regardless of the transform.</param>
/// <param name="Request">The fingerprint of the image with this transform.</param>
/// <param name="IsFlagged">
/// Whether the ticket itself indicates that the image may cause crashes, because the ticket reports an earlier crash or
/// has been delivered many times. The ledger may not know about the crash yet.
/// </param>
/// <param name="Work">The combination of source and output format, or null until the source format is known.</param>
internal sealed record PoisonSuspect(
    Fingerprint Image, Fingerprint Request, string Tenant, bool IsFlagged, WorkKind? Work = null)
{
    /// <summary>
    /// The delivery count at which a ticket's image is converted in isolation, because the image may have crashed
    /// workers before they could report it. Two deliveries are not enough: a queue leader failover redelivers every
    /// leased ticket, and all of them would wait for one quarantine kernel. Edges separately report the conversions
    /// that a lost worker had started.
    /// </summary>
    private const int SuspectDeliveries = 3;

    public Guid TicketId { get; init; }

    public static PoisonSuspect Create(ILease lease, string build) => Create(lease.Ticket, lease.Deliveries, build);

    /// <summary>Creates the lookup data for a ticket, or for one transform of a durable job.</summary>
    /// <param name="starts">
    /// The delivery count or, for a durable job, the start count. A job's delivery count is not used because it also
    /// includes service failures, such as an unavailable object store.
    /// </param>
    /// <param name="build">The build identifier of the kernels.</param>
    /// <param name="source">The source format, or null if it is not known yet.</param>
    public static PoisonSuspect Create(Ticket ticket, int starts, string build, ImageFormat? source = null)
    {
        var suspect = new PoisonSuspect(
            Fingerprint.ForImage(ticket.ContentHash, build),
            Fingerprint.ForRequest(ticket.ContentHash, build, ticket.Transform),
            ticket.Tenant,
            IsFlagged: ticket.Strikes > 0 || starts >= SuspectDeliveries)
        {
            TicketId = ticket.Id,
        };
        return source is { } format && OperationSerializer.Read(ticket.Transform, default, default) is { } request
            ? suspect.WithWorkKind(format, request.Workload)
            : suspect;
    }

    /// <summary>
    /// Returns the ID of a strike whose worker is stopping and cannot confirm it. The next worker that leases the
    /// ticket recognizes the ID and takes over.
    /// </summary>
    public Guid GetHandoverId(Fingerprint fingerprint, int round) =>
        PoisonEvent.DeriveId(FormattableString.Invariant($"handover {TicketId} {fingerprint.Text} {round}"));

    /// <summary>Returns a copy that includes the source and output formats, once the source format is known.</summary>
    public PoisonSuspect WithWorkKind(ImageFormat source, Transform transform) =>
        transform.Format.IsAuto ? this : this with { Work = WorkKind.From(source, transform) };

    /// <summary>
    /// Returns the combination of source and output format under which a crash counts toward the tenant's crash limit.
    /// An external kill is not counted. Neither is an expensive request that exceeded a time or memory limit, because
    /// legitimate images can do that too.
    /// </summary>
    public WorkKind GetChargedWorkKind(KernelTermination death, ConversionRequest request)
    {
        if (death.IsExternalKill) return WorkKind.None;
        if (death.IsAtLimit && !RequestSize.IsBrief(request)) return WorkKind.None;
        return Work ?? WorkKind.None;
    }
}
