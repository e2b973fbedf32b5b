namespace Millrace.Core.Objects;

/// <summary>The exception thrown when an object store operation fails.</summary>
/// <param name="message">Tells the operator what failed and how to fix it. Must not contain secrets.</param>
public sealed class ObjectStoreException(ObjectStoreFault fault, string message, Exception? inner = null)
    : IOException(message, inner)
{
    /// <summary>The category of the failure.</summary>
    public ObjectStoreFault Fault { get; } = fault;

    /// <summary>The object's storage class if the fault is <see cref="ObjectStoreFault.Archived"/>.</summary>
    public string? StorageClass { get; init; }

    /// <summary>Whether an object that another one refers to was absent. A cleanup may have deleted both.</summary>
    public bool IsMissing { get; init; }

    /// <summary>Whether stored data is known to be damaged or lost, so that no retry can succeed.</summary>
    public bool IsDamage { get; private init; }

    /// <summary>The damaged object, or null if the damage is not confined to a known object.</summary>
    public ObjectKey? DamagedKey { get; private init; }

    /// <summary>Creates the exception for stored data that is known to be damaged or lost.</summary>
    public static ObjectStoreException ForDamage(ObjectKey? key, string message, Exception? inner = null) =>
        new(ObjectStoreFault.Broken, message, inner) { IsDamage = true, DamagedKey = key };
}

/// <summary>The category of an object store failure.</summary>
public enum ObjectStoreFault
{
    /// <summary>The store timed out or is temporarily unavailable. A write may or may not have succeeded.</summary>
    Unavailable,

    /// <summary>The store is out of space. Nothing was stored.</summary>
    Full,

    /// <summary>
    /// The store rejected the credentials or the bucket. Nothing was stored, and an operator must fix the problem.
    /// </summary>
    Refused,

    /// <summary>The returned data is corrupt or truncated.</summary>
    Broken,

    /// <summary>The object is in a storage class from which an operator must restore it before it is read.</summary>
    Archived,

    /// <summary>A lifecycle rule of the bucket would delete the object, so it was not stored.</summary>
    Expiring,
}
