using System.Security.Cryptography;
using System.Text;

namespace Millrace.Core.Poison;

/// <summary>
/// An entry in the poison ledger: <see cref="Struck"/>, <see cref="Acquitted"/> or <see cref="Released"/>.
/// </summary>
public abstract record PoisonEvent
{
    private PoisonEvent()
    {
    }

    /// <summary>The UUID of the event, used to detect duplicates.</summary>
    public abstract Guid EventId { get; }

    /// <summary>The fingerprint that the event applies to.</summary>
    public abstract Fingerprint Subject { get; }

    /// <summary>The time of the event, according to the clock of the process that reported it.</summary>
    public abstract DateTimeOffset Time { get; }

    /// <summary>Records a kernel or worker crash.</summary>
    public sealed record Struck(Strike Strike) : PoisonEvent
    {
        public override Guid EventId => Strike.Id;

        public override Fingerprint Subject => Strike.Fingerprint;

        public override DateTimeOffset Time => Strike.At;
    }

    /// <summary>
    /// Lifts a worker-loss strike because the same request later succeeded in a quarantine kernel. The event identifies
    /// the strike by ID, so clock skew and event order cannot cause a different strike to be lifted.
    /// </summary>
    /// <param name="Fingerprint">The fingerprint that the strike counts against.</param>
    /// <param name="Request">
    /// The request that succeeded. The event has no effect unless this matches the strike's request.
    /// </param>
    /// <param name="Witness">The name of the worker that observed the success.</param>
    /// <param name="At">
    /// The time of the success. Never earlier than the strike, so that the event is retained as long as the strike.
    /// </param>
    public sealed record Acquitted(
        Guid Id, Guid StrikeId, Fingerprint Fingerprint, Fingerprint Request, string Witness, DateTimeOffset At)
        : PoisonEvent
    {
        public override Guid EventId => Id;

        public override Fingerprint Subject => Fingerprint;

        public override DateTimeOffset Time => At;

        /// <summary>
        /// Creates the event that lifts a strike. The event ID is derived from the strike ID, so reports from several
        /// workers count once.
        /// </summary>
        /// <param name="loss">A strike returned by <see cref="IPoisonLedger.GetLiftableStrikes"/>.</param>
        /// <param name="witness">The name of the worker that observed the success.</param>
        public static Acquitted Create(Strike loss, string witness, DateTimeOffset now)
        {
            const int idBytes = 16;
            var id = SHA256.HashData(Encoding.UTF8.GetBytes($"acquittal of {loss.Id}")).AsSpan(0, idBytes);
            return new Acquitted(
                new Guid(id), loss.Id, loss.Fingerprint, loss.Request!.Value, witness, now > loss.At ? now : loss.At);
        }
    }

    /// <summary>Records that an operator cleared all strikes against a fingerprint.</summary>
    public sealed record Released(Guid Id, Fingerprint Fingerprint, string OperatorName, DateTimeOffset At)
        : PoisonEvent
    {
        public override Guid EventId => Id;

        public override Fingerprint Subject => Fingerprint;

        public override DateTimeOffset Time => At;
    }
}
