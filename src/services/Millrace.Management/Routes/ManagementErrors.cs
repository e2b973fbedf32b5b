using Millrace.Management.Responses;

namespace Millrace.Management.Routes;

/// <summary>Maps management errors to HTTP problem responses.</summary>
internal static class ManagementErrors
{
    public static Problem ToProblem(ManagementError refusal) => refusal.Code switch
    {
        ManagementErrorCode.NotFound => Problem.Create(ProblemKinds.ResourceNotFound, refusal.Message),
        ManagementErrorCode.Invalid => Problem.Create(ProblemKinds.BadField, refusal.Message),
        ManagementErrorCode.Conflict => Problem.Create(ProblemKinds.InvalidState, refusal.Message),
        ManagementErrorCode.Limit => Problem.Create(ProblemKinds.LimitReached, refusal.Message),
        ManagementErrorCode.Outdated => Problem.Create(ProblemKinds.PreconditionFailed),
        ManagementErrorCode.Ambiguous => Problem.Create(ProblemKinds.NameAmbiguous, refusal.Message),
        ManagementErrorCode.KeyReused => Problem.Create(IdempotencyKey.Mismatch, refusal.Message),
        _ => throw new ArgumentOutOfRangeException(nameof(refusal), refusal.Code, "Unknown error code."),
    };
}
