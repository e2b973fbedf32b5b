using Millrace.Core.Objects;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Primitives;

namespace Millrace.Core.Jobs;

/// <summary>The stored representation of a <see cref="JobOutcome"/>.</summary>
internal sealed class JobOutcomeDto : VersionedJobDto
{
    public Guid? Id { get; set; }

    public string? Tenant { get; set; }

    public bool Cancelled { get; set; }

    // Null unless the job expired. Builds that do not know this field treat the job as failed.
    public bool? Expired { get; set; }

    public DateTimeOffset? FinishedAt { get; set; }

    public int Attempts { get; set; }

    public Guid? Attempt { get; set; }

    public List<TransformOutcomeDto?>? Transforms { get; set; }

    public static JobOutcomeDto From(JobOutcome outcome) => new()
    {
        V = JobSerializer.Version,
        Id = outcome.Id,
        Tenant = outcome.Tenant,
        Cancelled = outcome.IsCancelled,
        Expired = outcome.IsExpired ? true : null,
        FinishedAt = outcome.FinishedAt,
        Attempts = outcome.Attempts,
        Attempt = outcome.Attempt,
        Transforms = [.. outcome.Transforms.Select(TransformOutcomeDto.From)],
    };

    public Result<JobOutcome, string> ToOutcome()
    {
        if (Id is not { } id || string.IsNullOrEmpty(Tenant) || Attempt is not { } attempt)
            return "The stored job result is missing its job ID, tenant or attempt ID.";
        if (FinishedAt is not { } finished || Attempts < 0)
            return "The stored job result has no finish time, or its attempt count is negative.";
        var transforms = (Transforms ?? []).ConvertAll(form => form?.ToOutcome());
        if (transforms.Contains(null)) return "The stored job result contains an invalid transform.";
        if (Cancelled == (transforms.Count > 0))
            return "The stored job result must either be canceled or contain transforms, but not both.";
        var outcome = new JobOutcome
        {
            Id = id,
            Tenant = Tenant,
            IsCancelled = Cancelled,
            IsExpired = Expired == true,
            FinishedAt = finished,
            Attempts = Attempts,
            Attempt = attempt,
            Transforms = transforms!,
        };
        return outcome;
    }
}

/// <summary>The stored representation of a <see cref="TransformOutcome"/>.</summary>
internal sealed class TransformOutcomeDto
{
    public string? Name { get; set; }

    public JobResultDto? Result { get; set; }

    public JobFailureDto? Failure { get; set; }

    public static TransformOutcomeDto From(TransformOutcome outcome) => new()
    {
        Name = outcome.Name,
        Result = outcome.Result is { } result ? JobResultDto.From(result) : null,
        Failure = outcome.Failure is { } failure ? new((int)failure.Failure, failure.Reason) : null,
    };

    public TransformOutcome? ToOutcome()
    {
        if (string.IsNullOrEmpty(Name) || (Result is null) == (Failure is null)) return null;
        if (Failure is not null)
            return new(Name, null, new JobFailure((ConversionFailure)Failure.Number, Failure.Reason ?? ""));
        return Result!.ToResult() is { } result ? new(Name, result, null) : null;
    }
}

/// <summary>The stored representation of a <see cref="JobFailure"/>.</summary>
internal sealed record JobFailureDto(int Number, string? Reason);

/// <summary>The stored representation of a <see cref="JobResult"/>.</summary>
internal sealed class JobResultDto
{
    public string? Key { get; set; }

    public long Bytes { get; set; }

    public string? Sha256 { get; set; }

    public string? Format { get; set; }

    public int Width { get; set; }

    public int Height { get; set; }

    public int Frames { get; set; } = 1;

    public bool? Damaged { get; set; }

    public string? Warnings { get; set; }

    public static JobResultDto From(JobResult result) => new()
    {
        Key = result.Key.ToString(),
        Bytes = result.Bytes,
        Sha256 = result.ContentHash,
        Format = result.Format.Name(),
        Width = result.Width,
        Height = result.Height,
        Frames = result.Frames,
        Damaged = result.IsDamaged ? true : null,
        Warnings = result.Warnings.ToText(),
    };

    public JobResult? ToResult()
    {
        if (!ObjectKey.TryParse(Key, out var key) || !Sha256Text.IsValid(Sha256)) return null;
        if (ImageFormats.ParseResult(Format) is not { } format || Bytes < 0) return null;
        return Math.Min(Frames, Math.Min(Width, Height)) < 1
            ? null
            : new JobResult(key, Bytes, Sha256!, format, Width, Height, Frames)
            {
                IsDamaged = Damaged == true,
                Warnings = WarningCodes.Parse(Warnings),
            };
    }
}
