namespace Millrace.Drills.History;

/// <summary>The state of an operation that a history entry records.</summary>
internal enum EntryType
{
    /// <summary>The operation started.</summary>
    Invoke,

    /// <summary>The operation succeeded.</summary>
    Ok,

    /// <summary>
    /// The operation definitely had no effect: it was not sent, got a 4xx response, or was shed by the edge.
    /// </summary>
    Fail,

    /// <summary>
    /// The result is unknown after a timeout, a reset or another 5xx response. The operation may take effect.
    /// </summary>
    Info,
}
