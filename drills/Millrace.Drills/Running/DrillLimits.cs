namespace Millrace.Drills.Running;

/// <summary>The limits that a drill must meet to pass.</summary>
internal sealed record DrillLimits
{
    /// <summary>Limits for drills that verify jobs or usage, and leave availability to other drills.</summary>
    public static DrillLimits DurabilityOnly { get; } = new()
    {
        GapMax = TimeSpan.FromSeconds(60),
        RecoveryMax = TimeSpan.FromSeconds(60),
        FailureRateMax = null,
    };

    /// <summary>Longest allowed time without a successful conversion. Default: 10 s.</summary>
    public TimeSpan GapMax { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Longest allowed time from healing to a successful conversion. Default: 10 s.</summary>
    public TimeSpan RecoveryMax { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Fraction of all conversions that may fail, or null for no verdict. Default: 0.</summary>
    public double? FailureRateMax { get; init; } = 0;

    /// <summary>Fraction of the faults that may lack evidence of an effect. Default: 0.</summary>
    public double IneffectiveFaultRateMax { get; init; }
}
