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
    /// Records that a worker crash no longer counts against an image, because the same request later succeeded in an
    /// isolated process. The event identifies the crash by ID, so clock skew and event order cannot cause it to apply
    /// to a different crash.
    /// </summary>
    /// <param name="Fingerprint">The fingerprint that the crash was counted against.</param>
    /// <param name="Request">
    /// The request that succeeded. The event has no effect unless this request was in progress during the crash.
    /// </param>
    /// <param name="Witness">The name of the worker that observed the success.</param>
    /// <param name="At">
    /// The time of the success. Never earlier than the crash, so that this event does not expire before the crash
    /// record.
    /// </param>
    public sealed record Acquitted(
        Guid Id, Guid StrikeId, Fingerprint Fingerprint, Fingerprint Request, string Witness, DateTimeOffset At)
        : PoisonEvent
    {
        public override Guid EventId => Id;

        public override Fingerprint Subject => Fingerprint;

        public override DateTimeOffset Time => At;

        /// <summary>
        /// Creates the event that stops a crash from counting against an image. The event ID is derived from the crash
        /// ID, so reports from several workers count once.
        /// </summary>
        /// <param name="loss">A crash returned by <see cref="IPoisonLedger.GetLiftableStrikes"/>.</param>
        /// <param name="witness">The name of the worker that observed the success.</param>
        public static Acquitted Create(Strike loss, string witness, DateTimeOffset now)
        {
            const int idBytes = 16;
            var id = SHA256.HashData(Encoding.UTF8.GetBytes($"acquittal of {loss.Id}")).AsSpan(0, idBytes);
            return new Acquitted(
                new Guid(id), loss.Id, loss.Fingerprint, loss.Request!.Value, witness, now > loss.At ? now : loss.At);
        }
    }

    /// <summary>Records that an operator cleared all crashes counted against a fingerprint.</summary>
    public sealed record Released(Guid Id, Fingerprint Fingerprint, string OperatorName, DateTimeOffset At)
        : PoisonEvent
    {
        public override Guid EventId => Id;

        public override Fingerprint Subject => Fingerprint;

        public override DateTimeOffset Time => At;
    }
}
