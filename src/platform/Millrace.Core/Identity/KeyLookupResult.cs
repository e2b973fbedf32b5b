namespace Millrace.Core.Identity;

/// <summary>The current status of an API key.</summary>
public enum KeyStatus
{
    /// <summary>
    /// The key is not in the table. Either the key does not exist, or it has not been replicated yet.
    /// </summary>
    Absent,

    /// <summary>The key is revoked or expired, or its tenant is deleted.</summary>
    Void,

    /// <summary>The key's tenant is suspended.</summary>
    Suspended,

    /// <summary>The key is valid for its scopes.</summary>
    Live,
}

/// <summary>The result of a key lookup.</summary>
/// <param name="Caller">The key's owner. Set only if the status is live or suspended.</param>
public readonly record struct KeyLookupResult(KeyStatus Standing, Caller Caller);
