namespace Millrace.Drills.History;

/// <summary>One line of a history: the start or end of a client operation, or an observation by the harness.</summary>
internal sealed record HistoryEntry
{
    /// <summary>Zero-based position in the history.</summary>
    public int Index { get; init; }

    /// <summary>Nanoseconds since the start of the history, on a monotonic clock.</summary>
    public long TNs { get; init; }

    /// <summary>The actor: the fault injector ("nemesis") or a client, which runs one operation at a time.</summary>
    public string Process { get; init; } = "";

    /// <summary>The operation, as one of the <see cref="Operation"/> constants.</summary>
    public string F { get; init; } = "";

    /// <summary>The idempotency key of a job, the image of a conversion, or the name of a fault.</summary>
    public string Key { get; init; } = "";

    public EntryType Type { get; init; }

    public string Tenant { get; init; } = "";

    public string Lane { get; init; } = "";

    public string JobId { get; init; } = "";

    /// <summary>The HTTP status of a request, or the state of a polled job.</summary>
    public string Status { get; init; } = "";

    /// <summary>Hash of a result, or of the immutable fields of an outcome.</summary>
    public string Sha256 { get; init; } = "";

    public string Error { get; init; } = "";

    /// <summary>For a failed request, the server that it was sent to and the reason for the failure.</summary>
    public string Detail { get; init; } = "";

    /// <summary>Identifies the source image and transform. Used to look up the expected result in the oracle.</summary>
    public string Image { get; init; } = "";

    /// <summary>Number of results that were requested or billed.</summary>
    public long Units { get; init; }

    /// <summary>Number of responses that were received or billed as cache hits.</summary>
    public long CacheHits { get; init; }

    /// <summary>Source bytes that were sent or billed.</summary>
    public long BytesIn { get; init; }

    /// <summary>Result bytes that were received or billed.</summary>
    public long BytesOut { get; init; }

    /// <summary>Number of times that the ticket had been delivered.</summary>
    public int Deliveries { get; init; }
}
