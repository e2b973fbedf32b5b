namespace Millrace.Core.Jobs;

/// <summary>A job that was abandoned because of a server-side failure, recorded for operators.</summary>
/// <param name="Attempts">The number of times the job was started.</param>
/// <param name="At">The time at which the job was abandoned.</param>
public sealed record DeadJob(Guid Id, string Tenant, string Reason, int Attempts, DateTimeOffset At);
