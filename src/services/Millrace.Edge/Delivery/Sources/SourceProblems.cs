using Microsoft.AspNetCore.Http;
using Millrace.Edge.Http.Problems;

namespace Millrace.Edge.Delivery.Sources;

/// <summary>
/// The answers to URLs whose source gives no picture. What may not be fetched counts as not there, so that nobody can
/// find out by URLs what stands behind the server.
/// </summary>
internal static class SourceProblems
{
    private static readonly ProblemKind RejectedKind = ProblemKinds.SourceRefused with
    {
        Status = StatusCodes.Status404NotFound,
        Advice = "Use an allowed source URL.",
    };

    private static readonly ProblemKind TimedOutKind = ProblemKinds.SourceTimedOut with
    {
        Advice = "Check that the source server is responding, then retry.",
    };

    /// <summary>It may not be named here.</summary>
    public static Problem Rejected(string reason) => Problem.Create(RejectedKind, reason) with { Parameter = "source" };

    /// <summary>It is none of those that may be.</summary>
    public static Problem NotAllowed() => Rejected("The source is not in the list of allowed sources.");

    /// <summary>It is not there.</summary>
    public static Problem NotFound() => new(ProblemKinds.SourceNotFound,
        "The source image was not found. Check the source URL.");

    /// <summary>Its server gives no picture.</summary>
    public static Problem Failed(string reason) => Problem.Create(ProblemKinds.SourceFailed, reason);

    /// <summary>It did not come in time.</summary>
    public static Problem TimedOut(string reason) => Problem.Create(TimedOutKind, reason);
}
