namespace Millrace.Edge.Http.Health;

/// <summary>Something without which this edge should get no traffic; every one that is registered is asked.</summary>
public interface IReadinessCheck
{
    /// <summary>Why it cannot be used now, as a sentence for operators; null when it can. Must not wait.</summary>
    string? Unready { get; }
}
