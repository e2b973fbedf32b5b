using System.ComponentModel;
using Millrace.Core.Plans;
using Millrace.Core.Tickets;
using Millrace.Management.Responses;
using Millrace.Management.Store;

namespace Millrace.Management.Plans;

/// <summary>The API representation of <see cref="TenantLimits"/>.</summary>
internal sealed record LimitsForm
{
    [Description("Sustained request rate per second. Must be greater than 0.")]
    public required double RequestsPerSecond { get; init; }

    [Description("Maximum number of requests in a burst after an idle period. Minimum: 1.")]
    public required int Burst { get; init; }

    [Description(
        "Maximum number of concurrent conversions. Interactive and heavy conversions are counted separately. "
        + "Minimum: 1.")]
    public required int InFlight { get; init; }

    [Description("Maximum number of accepted but unfinished durable jobs. Minimum: 1.")]
    public required int JobsOpen { get; init; }

    [Description("Maximum size of an image in bytes. Minimum: 1.")]
    public required long BytesMax { get; init; }

    [Description("Maximum number of pixels in an image, summed over all frames. Minimum: 1.")]
    public required long PixelsMax { get; init; }

    [Description("Allowed request types (lanes): one or more of interactive, heavy and bulk.")]
    public required IReadOnlyList<string> Lanes { get; init; }

    [Description("Retention period for the source images and results of durable jobs, in seconds. Minimum: 1.")]
    public required long RetentionSeconds { get; init; }

    [Description("Maximum total size of the tenant's stored originals in bytes. Minimum: 0. Omit for no limit.")]
    public long? StoredBytesMax { get; init; }

    public static LimitsForm From(TenantLimits limits) => new()
    {
        RequestsPerSecond = limits.RequestsPerSecond,
        Burst = limits.Burst,
        InFlight = limits.InFlight,
        JobsOpen = limits.JobsOpen,
        BytesMax = limits.BytesMax,
        PixelsMax = limits.PixelsMax,
        Lanes = [.. limits.Lanes.Select(lane => lane.Name())],
        RetentionSeconds = (long)limits.Retention.TotalSeconds,
        StoredBytesMax = limits.StoredBytesMax,
    };

    /// <summary>
    /// Converts the limits. Returns an error for an invalid lane or retention period. <see cref="PlanRules"/> validates
    /// the other values.
    /// </summary>
    public Result<TenantLimits, Problem> Parse()
    {
        var lanes = LaneNames.Parse("limits.lanes", Lanes);
        if (!lanes.IsSuccess) return lanes.Error;
        if (Seconds.Check("limits.retentionSeconds", RetentionSeconds) is { } problem) return problem;
        return new TenantLimits
        {
            RequestsPerSecond = RequestsPerSecond,
            Burst = Burst,
            InFlight = InFlight,
            JobsOpen = JobsOpen,
            BytesMax = BytesMax,
            PixelsMax = PixelsMax,
            Lanes = lanes.Value,
            Retention = TimeSpan.FromSeconds(RetentionSeconds),
            StoredBytesMax = StoredBytesMax,
        };
    }
}

/// <summary>The API representation of <see cref="LimitOverrides"/>.</summary>
internal sealed record OverridesForm
{
    [Description("Overrides the plan's request rate per second. If null, the plan's value applies.")]
    public double? RequestsPerSecond { get; init; }

    [Description("Overrides the plan's burst size. If null, the plan's value applies.")]
    public int? Burst { get; init; }

    [Description("Overrides the plan's maximum number of concurrent conversions. If null, the plan's value applies.")]
    public int? InFlight { get; init; }

    [Description("Overrides the plan's maximum number of unfinished jobs. If null, the plan's value applies.")]
    public int? JobsOpen { get; init; }

    [Description("Overrides the plan's maximum image size in bytes. If null, the plan's value applies.")]
    public long? BytesMax { get; init; }

    [Description("Overrides the plan's maximum number of pixels per image. If null, the plan's value applies.")]
    public long? PixelsMax { get; init; }

    [Description("Overrides the plan's allowed request types (lanes). If null, the plan's value applies.")]
    public IReadOnlyList<string>? Lanes { get; init; }

    [Description("Overrides the plan's retention period in seconds. If null, the plan's value applies.")]
    public long? RetentionSeconds { get; init; }

    [Description("Overrides the plan's maximum size of all stored originals. If null, the plan's value applies.")]
    public long? StoredBytesMax { get; init; }

    public static OverridesForm? From(LimitOverrides? overrides) => overrides is null ? null : new()
    {
        RequestsPerSecond = overrides.RequestsPerSecond,
        Burst = overrides.Burst,
        InFlight = overrides.InFlight,
        JobsOpen = overrides.JobsOpen,
        BytesMax = overrides.BytesMax,
        PixelsMax = overrides.PixelsMax,
        Lanes = overrides.Lanes is null ? null : [.. overrides.Lanes.Select(lane => lane.Name())],
        RetentionSeconds = (long?)overrides.Retention?.TotalSeconds,
        StoredBytesMax = overrides.StoredBytesMax,
    };

    /// <summary>
    /// Converts the overrides. Returns an error for an invalid lane or retention period. <see cref="PlanRules"/>
    /// validates the other values.
    /// </summary>
    public Result<LimitOverrides, Problem> Parse()
    {
        var lanes = LaneNames.Parse("overrides.lanes", Lanes ?? []);
        if (!lanes.IsSuccess) return lanes.Error;
        if (Seconds.Check("overrides.retentionSeconds", RetentionSeconds) is { } problem) return problem;
        return new LimitOverrides
        {
            RequestsPerSecond = RequestsPerSecond,
            Burst = Burst,
            InFlight = InFlight,
            JobsOpen = JobsOpen,
            BytesMax = BytesMax,
            PixelsMax = PixelsMax,
            Lanes = Lanes is null ? null : lanes.Value,
            Retention = RetentionSeconds is { } seconds ? TimeSpan.FromSeconds(seconds) : null,
            StoredBytesMax = StoredBytesMax,
        };
    }
}

/// <summary>Parses lane names.</summary>
internal static class LaneNames
{
    public static Result<Lane[], Problem> Parse(string field, IReadOnlyList<string> names)
    {
        Lane[] lanes = [.. names.SelectMany(name => Lanes.Images.Where(lane => lane.Name() == name))];
        if (lanes.Length == names.Count) return lanes;
        return FieldProblem.Invalid(
            field, "the list contains an unknown lane", "one or more of interactive, heavy and bulk");
    }
}

/// <summary>Validates durations given in whole seconds.</summary>
internal static class Seconds
{
    private const long Max = 10L * 365 * 24 * 60 * 60;

    public static Problem? Check(string field, long? seconds) => seconds is null or (>= 1 and <= Max)
        ? null
        : FieldProblem.Invalid(field, "the value is out of range", $"1 to {Max}");
}
