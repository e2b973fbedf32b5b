using Millrace.Edge.Delivery.Cache;
using Millrace.Edge.Delivery.PurgeState;

namespace Millrace.Edge.Preparation;

/// <summary>One conversion, and the cache entries that have its result.</summary>
/// <param name="Transform">The text of the final transform.</param>
/// <param name="ETag">The part of the result's ETag that does not depend on its bytes.</param>
/// <param name="Watermarks">The images that the transform needs.</param>
internal sealed record Variant(string Transform, string ETag, IReadOnlyList<CachedWatermark> Watermarks)
{
    public List<CacheLease> Leases { get; } = [];

    /// <summary>The cached format or the error. Null while the variant is neither cached nor rejected.</summary>
    public Result<string, Problem>? Outcome { get; set; }
}

/// <summary>Collects the distinct conversions that the entries of a preparation need. Not thread-safe.</summary>
internal sealed class PreparationPlan(IReadOnlyList<string> entries)
{
    private readonly OrderedDictionary<string, Variant> _variants = [];
    private readonly List<(string Entry, Variant Variant)> _uses = [];
    private readonly Dictionary<string, Problem> _rejections = [];

    /// <summary>The state of the original's file, once it has been read.</summary>
    public KnownSource? Source { get; set; }

    /// <summary>The variants that have no outcome yet.</summary>
    public List<Variant> Missing => [.. _variants.Values.Where(variant => variant.Outcome is null)];

    public void Add(string entry, Variant variant, CacheLease lease)
    {
        _variants.TryAdd(variant.Transform, variant);
        variant = _variants[variant.Transform];
        variant.Leases.Add(lease);
        _uses.Add((entry, variant));
    }

    public void Reject(string entry, Problem problem) => _rejections.TryAdd(entry, problem);

    public PreparationResult ToResult(int conversions) => new(conversions, [.. entries.Select(ToResult)]);

    private EntryResult ToResult(string entry)
    {
        var outcomes = _uses.Where(use => use.Entry == entry).Select(use => use.Variant.Outcome)
            .OfType<Result<string, Problem>>().ToList();
        var formats = outcomes.Select(outcome => outcome.Value).OfType<string>().Distinct();
        var problems = outcomes.Select(outcome => outcome.Error).Prepend(_rejections.GetValueOrDefault(entry));
        return new(entry, [.. formats], [.. problems.OfType<Problem>()]);
    }
}
