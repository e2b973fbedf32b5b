using Millrace.Core.Poison;
using Millrace.Core.Tickets;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Worker.Kernels;

namespace Millrace.Worker.Leases;

/// <summary>What one leased image can be judged by.</summary>
/// <param name="Image">It, with any transform.</param>
/// <param name="Request">It, with this transform.</param>
/// <param name="Tenant">Whose it is.</param>
/// <param name="IsTold">
/// Whether the ticket tells of a death, or has been handed out suspiciously often: nobody may know yet what happened.
/// </param>
/// <param name="Work">What kind of work it is; null until the image is known.</param>
internal sealed record PoisonSuspect(
    Fingerprint Image, Fingerprint Request, string Tenant, bool IsTold, WorkKind? Work = null)
{
    /// <summary>
    /// Deliveries at which a ticket is suspected by itself, as it may have killed whole workers that could not say
    /// so. The second means little: a broker that loses its leader hands out again whatever was leased, and all of that
    /// would queue for one quarantine kernel. What a lost worker had started, its edge has told the ledger.
    /// </summary>
    private const int SuspectDeliveries = 3;

    public static PoisonSuspect Of(ILease lease, string build) => Of(lease.Ticket, lease.Deliveries, build);

    /// <summary>Of one transform of a durable job.</summary>
    /// <param name="ticket">With that transform.</param>
    /// <param name="starts">
    /// How many times workers have begun the job: its ticket is also given back for faults that no image is to blame
    /// for, such as a store that is away.
    /// </param>
    /// <param name="build">Of the kernels.</param>
    /// <param name="source">Format of the image; null until that is known.</param>
    public static PoisonSuspect Of(Ticket ticket, int starts, string build, ImageFormat? source = null)
    {
        var judged = new PoisonSuspect(
            Fingerprint.OfImage(ticket.ContentHash, build),
            Fingerprint.OfRequest(ticket.ContentHash, build, ticket.Transform),
            ticket.Tenant,
            IsTold: ticket.Strikes > 0 || starts >= SuspectDeliveries);
        return source is { } format && TransformText.Read(ticket.Transform).Transform is { } transform
            ? judged.Knowing(format, transform)
            : judged;
    }

    /// <summary>The same, now that the image is known.</summary>
    /// <param name="source">Its format.</param>
    /// <param name="transform">What is made of it.</param>
    public PoisonSuspect Knowing(ImageFormat source, Transform transform) =>
        transform.Format == OutputFormat.Auto ? this : this with { Work = WorkKind.Of(source, transform) };

    /// <summary>
    /// What a death counts against. A watermark may be the culprit, a deadline or a lack of memory may be the
    /// transform's doing: then the request, as nobody may have a stranger's picture banned.
    /// </summary>
    public Fingerprint Against(KernelDeathCause cause, bool hasWatermark) =>
        hasWatermark || cause is KernelDeathCause.Deadline or KernelDeathCause.Memory ? Request : Image;

    /// <summary>
    /// The kind of work whose budget a death counts against: none where somebody else killed the kernel, and none where
    /// much work took too long or too much memory, as that of an honest image may.
    /// </summary>
    /// <param name="death">Of the kernel.</param>
    /// <param name="request">What the kernel had.</param>
    public WorkKind Blames(KernelDeath death, ConversionRequest request)
    {
        var isCostly = death.Cause is KernelDeathCause.Deadline or KernelDeathCause.Memory;
        return death.IsByOthers || (isCostly && !RequestSize.IsBrief(request)) ? WorkKind.None : Work ?? WorkKind.None;
    }
}
