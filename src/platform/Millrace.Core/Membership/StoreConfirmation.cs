using Millrace.Core.Objects;

namespace Millrace.Core.Membership;

/// <summary>Tells the consumers of tickets whether a missing record means that its job does not exist.</summary>
/// <param name="isConfirmed">Returns whether the other processes could have reported another object store.</param>
public sealed class StoreConfirmation(Func<bool> isConfirmed)
{
    /// <summary>Call this before discarding a ticket whose record is missing.</summary>
    /// <exception cref="ObjectStoreException">The record may be in another store. Requeue the ticket.</exception>
    public void Require()
    {
        if (isConfirmed()) return;
        throw new ObjectStoreException(
            ObjectStoreFault.Unavailable,
            "The job's record is missing, and this process could not yet compare its object store with the region's. "
            + "Check RabbitMQ for an alarm.");
    }
}
