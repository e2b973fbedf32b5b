using Millrace.Core.Objects;

namespace Millrace.Billing.Archive;

/// <summary>
/// The store for archive volumes. Uses a different bucket, directory or storage class than the hot store.
/// </summary>
/// <param name="Objects">The object store. Millrace never overwrites or deletes objects in this store.</param>
public sealed record ColdStore(IObjectStore Objects);
