using Millrace.Management.Responses;

namespace Millrace.Management.Routes;

/// <summary>Maps management errors to HTTP problem responses.</summary>
internal static class Refusals
{
    public static Problem Tell(Refusal refusal) => refusal.Code switch
    {
        RefusalCode.NotFound => Problem.Of(ProblemKinds.ThingNotFound, refusal.Sentence),
        RefusalCode.Invalid => Problem.Of(ProblemKinds.BadField, refusal.Sentence),
        RefusalCode.Conflict => Problem.Of(ProblemKinds.NotNow, refusal.Sentence),
        RefusalCode.Limit => Problem.Of(ProblemKinds.TooMany, refusal.Sentence),
        RefusalCode.Outdated => Problem.Of(ProblemKinds.Changed),
        _ => throw new ArgumentOutOfRangeException(nameof(refusal), refusal.Code, "Unknown error code."),
    };
}
