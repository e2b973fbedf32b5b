namespace Millrace.Edge.Http.Health;

/// <summary>
/// A dependency that must be ready before this edge receives traffic. The readiness endpoint queries every registered
/// check.
/// </summary>
public interface IReadinessCheck
{
    /// <summary>
    /// A message for operators that explains why the dependency is not ready, or null if it is ready. Must not block.
    /// </summary>
    string? NotReadyReason { get; }

    /// <summary>
    /// Whether all edges share the dependency and can serve some requests without it. <c>scope=local</c> ignores it.
    /// </summary>
    bool IsShared => false;
}
