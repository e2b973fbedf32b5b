using System.Text.Json.Serialization;
using Millrace.Primitives;

namespace Millrace.Core.Jobs;

/// <summary>The stored representation of a <see cref="JobClaim"/>.</summary>
internal sealed class JobClaimDto : VersionedJobDto
{
    public Guid? Id { get; set; }

    public int? By { get; set; }

    public string? Name { get; set; }

    public DateTimeOffset? At { get; set; }

    public int Starts { get; set; }

    public static JobClaimDto From(JobClaim claim) => new()
    {
        V = JobSerializer.Version,
        Id = claim.Id,
        By = (int)claim.By,
        Name = claim.Name,
        At = claim.At,
        Starts = claim.Starts,
    };

    public Result<JobClaim, string> ToClaim()
    {
        if (Id is not { } id || At is not { } at || Starts < 0)
            return "The job claim record is missing its ID or timestamp, or has a negative start count.";
        return By is { } by && Enum.IsDefined((JobClaimant)by)
            ? new JobClaim(id, (JobClaimant)by, Name ?? "", at, Starts)
            : "The job claim record has an unknown owner type in its 'by' field.";
    }
}

/// <summary>The stored representation of an <see cref="IdempotencyEntry"/>.</summary>
internal sealed class IdempotencyEntryDto : VersionedJobDto
{
    public Guid? Id { get; set; }

    public string? Payload { get; set; }

    public DateTimeOffset? At { get; set; }

    public int? Stage { get; set; }

    public static IdempotencyEntryDto From(IdempotencyEntry entry) => new()
    {
        V = JobSerializer.Version,
        Id = entry.Id,
        Payload = entry.PayloadHash,
        At = entry.At,
        Stage = (int)entry.Stage,
    };

    public Result<IdempotencyEntry, string> ToEntry()
    {
        if (Id is not { } id || At is not { } at || !Sha256Text.IsValid(Payload))
            return "The idempotency entry is missing its ID or timestamp, or has an invalid payload hash.";
        return Stage is { } stage && Enum.IsDefined((IdempotencyStage)stage)
            ? new IdempotencyEntry(id, Payload!, at, (IdempotencyStage)stage)
            : "The stored idempotency key record has an unknown value in its 'stage' field.";
    }
}

/// <summary>The stored representation of a <see cref="DeadJob"/>.</summary>
internal sealed class DeadJobDto : VersionedJobDto
{
    public Guid? Id { get; set; }

    public string? Tenant { get; set; }

    public string? Reason { get; set; }

    public int Attempts { get; set; }

    public DateTimeOffset? At { get; set; }

    public static DeadJobDto From(DeadJob dead) => new()
    {
        V = JobSerializer.Version,
        Id = dead.Id,
        Tenant = dead.Tenant,
        Reason = dead.Reason,
        Attempts = dead.Attempts,
        At = dead.At,
    };

    public Result<DeadJob, string> ToDead() => Id is { } id && At is { } at && !string.IsNullOrEmpty(Tenant)
        ? new DeadJob(id, Tenant, Reason ?? "", Attempts, at)
        : "The dead-lettered job record is missing its ID, tenant or timestamp.";
}

/// <summary>The source-generated JSON context for stored job objects.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(JobRecordDto))]
[JsonSerializable(typeof(JobOutcomeDto))]
[JsonSerializable(typeof(JobClaimDto))]
[JsonSerializable(typeof(IdempotencyEntryDto))]
[JsonSerializable(typeof(DeadJobDto))]
internal sealed partial class JobJson : JsonSerializerContext;
