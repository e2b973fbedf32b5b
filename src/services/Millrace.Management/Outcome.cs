namespace Millrace.Management;

/// <summary>The result of a management operation: either a value or an expected error.</summary>
/// <param name="Value">The value. Undefined if the operation failed.</param>
/// <param name="Refusal">The error, or null on success.</param>
public readonly record struct Outcome<T>(T? Value, Refusal? Refusal)
{
    /// <summary>Creates a successful result.</summary>
    public static implicit operator Outcome<T>(T value) => new(value, null);

    /// <summary>Creates a failed result.</summary>
    public static implicit operator Outcome<T>(Refusal refusal) => new(default, refusal);
}

/// <summary>An expected error from a management operation.</summary>
/// <param name="Sentence">
/// A message that tells the caller what is wrong and what is allowed. Must not contain secrets.
/// </param>
public sealed record Refusal(RefusalCode Code, string Sentence)
{
    /// <summary>Creates an error for a resource that does not exist or is not visible to the caller.</summary>
    public static Refusal NotFound(string what) => new(RefusalCode.NotFound, $"The {what} was not found.");

    /// <summary>Creates an error for an invalid value.</summary>
    public static Refusal Invalid(string sentence) => new(RefusalCode.Invalid, sentence);

    /// <summary>Creates an error for an operation that conflicts with the current state.</summary>
    public static Refusal Conflict(string sentence) => new(RefusalCode.Conflict, sentence);

    /// <summary>Creates an error for a resource limit that has been reached.</summary>
    public static Refusal Limit(string sentence) => new(RefusalCode.Limit, sentence);
}

/// <summary>The category of a management error.</summary>
public enum RefusalCode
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
}
