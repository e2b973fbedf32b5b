namespace Millrace.Management;

/// <summary>An expected error from a management operation.</summary>
/// <param name="Message">
/// A message that tells the caller what is wrong and what is allowed. Must not contain secrets.
/// </param>
public sealed record ManagementError(ManagementErrorCode Code, string Message)
{
    /// <summary>The error for a change that is based on an outdated revision of the resource.</summary>
    public static ManagementError Outdated { get; } =
        new(ManagementErrorCode.Outdated, "The resource was modified by another request. Fetch it again and retry.");

    /// <summary>Creates an error for a resource that does not exist or is not visible to the caller.</summary>
    public static ManagementError NotFound(string what) =>
        new(ManagementErrorCode.NotFound, $"The {what} was not found.");

    /// <summary>Creates an error for an invalid value.</summary>
    public static ManagementError Invalid(string sentence) => new(ManagementErrorCode.Invalid, sentence);

    /// <summary>Creates an error for an operation that conflicts with the current state.</summary>
    public static ManagementError Conflict(string sentence) => new(ManagementErrorCode.Conflict, sentence);

    /// <summary>Creates an error for a resource limit that has been reached.</summary>
    public static ManagementError Limit(string sentence) => new(ManagementErrorCode.Limit, sentence);
}

/// <summary>The category of a management error.</summary>
public enum ManagementErrorCode
{
    /// <summary>The resource does not exist.</summary>
    NotFound,

    /// <summary>A value is invalid.</summary>
    Invalid,

    /// <summary>The current state of the resource does not allow the change.</summary>
    Conflict,

    /// <summary>A resource limit has been reached.</summary>
    Limit,

    /// <summary>The caller's revision of the resource is out of date.</summary>
    Outdated,

    /// <summary>Several resources have the given name.</summary>
    Ambiguous,

    /// <summary>The idempotency key belongs to another request.</summary>
    KeyReused,
}
