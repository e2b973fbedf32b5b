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
}
