using Millrace.Core.Plans;
using Millrace.Core.Usage;

namespace Millrace.Billing.Rating;

/// <summary>The usage in a plan period, expressed in billing units.</summary>
internal sealed record UsedUnits
{
    private readonly long[] _units = new long[Enum.GetValues<UsageUnit>().Length];

    /// <summary>An instance with no usage.</summary>
    public static UsedUnits None { get; } = new();

    /// <summary>Number of responses, including those that are not billable.</summary>
    public long Answers { get; private init; }

    /// <summary>Returns the quantity used of the specified unit.</summary>
    public long GetQuantity(UsageUnit unit) => _units[(int)unit];

    /// <summary>Returns a copy with the usage of one class added.</summary>
    /// <param name="answers">Number of responses, including those that are not billable.</param>
    /// <param name="results">Number of billable results.</param>
    /// <param name="pixels">Source image pixels of the billable results.</param>
    /// <param name="bytesIn">Source image bytes of the billable results.</param>
    /// <param name="bytesOut">Size of the billable results, in bytes.</param>
    public UsedUnits Add(UsageClass @class, long answers, long results, long pixels, long bytesIn, long bytesOut)
    {
        var more = new UsedUnits { Answers = Answers + answers };
        _units.CopyTo(more._units, 0);
        more._units[(int)GetUnit(@class)] += @class == UsageClass.Hit ? answers : results;
        more._units[(int)UsageUnit.Pixels] += pixels;
        more._units[(int)UsageUnit.BytesIn] += bytesIn;
        more._units[(int)UsageUnit.BytesOut] += bytesOut;
        return more;
    }

    /// <summary>Returns the sum of this usage and <paramref name="other"/>.</summary>
    public UsedUnits Add(UsedUnits other)
    {
        var more = new UsedUnits { Answers = Answers + other.Answers };
        for (var i = 0; i < _units.Length; i++) more._units[i] = _units[i] + other._units[i];
        return more;
    }

    /// <summary>Returns a copy with the quantity of <see cref="UsageUnit.StoredBytes"/> replaced.</summary>
    public UsedUnits WithStoredBytes(long bytes)
    {
        var copy = Add(None);
        copy._units[(int)UsageUnit.StoredBytes] = bytes;
        return copy;
    }

    private static UsageUnit GetUnit(UsageClass @class) => @class switch
    {
        UsageClass.Avif => UsageUnit.AvifResults,
        UsageClass.Animation => UsageUnit.AnimationResults,
        UsageClass.Hit => UsageUnit.CacheHits,
        _ => UsageUnit.StandardResults,
    };
}
