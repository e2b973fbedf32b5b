using Millrace.Simulation.VirtualTime;

namespace Millrace.Simulation.Checkers;

/// <summary>
/// Collects invariant violations. Only the first is retained, because later ones may be its consequences.
/// </summary>
internal sealed class InvariantChecker(Timeline line)
{
    /// <summary>The first violation, or null if there is none.</summary>
    public Violation? First { get; private set; }

    /// <summary>Reports a violation.</summary>
    /// <param name="invariant">The one-word name of the invariant.</param>
    /// <param name="what">A description of the violation.</param>
    public void ReportViolation(string invariant, string what)
    {
        if (First is not null) return;
        First = new Violation(invariant, what, line.Now);
        line.Trace?.Write(line.Now, "CHECKER", $"VIOLATED {invariant}: {what}");
    }

    /// <summary>Reports an unexpected exception.</summary>
    public void ReportException(string process, Exception exception) =>
        ReportViolation("bug", $"{process}: {exception}");
}

/// <summary>An invariant violation.</summary>
/// <param name="Invariant">The one-word name of the invariant.</param>
/// <param name="What">A description of the violation.</param>
/// <param name="At">The virtual time of the violation.</param>
internal sealed record Violation(string Invariant, string What, TimeSpan At);
