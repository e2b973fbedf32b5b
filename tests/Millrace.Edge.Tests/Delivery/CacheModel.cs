namespace Millrace.Edge.Tests.Delivery;

/// <summary>An origin's <c>Cache-Control</c> header, and the periods in seconds that the header allows.</summary>
internal sealed record ModelPolicy(string? Header, int Lifetime, int WhileRevalidating, int OnError);

/// <summary>An image URL in a history. <paramref name="Tag"/> is null if the URL has no cache tag.</summary>
internal sealed record ModelUrl(string Tenant, string Source, int Width, string? Tag);

/// <summary>An event in a history. Times are in seconds.</summary>
internal abstract record ModelEvent
{
    /// <summary>The origin responded with 200 or 304.</summary>
    public sealed record Confirmed(string Source, int Version, ModelPolicy Policy, long At) : ModelEvent;

    /// <summary>The origin responded with 503.</summary>
    public sealed record OriginFailed : ModelEvent;

    /// <summary>A client received 404, which proves that the edge has seen the origin's 404.</summary>
    public sealed record NotFound(string Source) : ModelEvent;

    /// <summary>A purge started. No client request is in flight during a purge.</summary>
    public sealed record Purged(string Tenant, string? Source, string? Tag) : ModelEvent;

    /// <summary>A client received 200.</summary>
    public sealed record Served(ModelUrl Url, int Version, long At) : ModelEvent;

    /// <summary>A step that the rule does not use, but that helps to explain a violation.</summary>
    public sealed record Note(string Text) : ModelEvent;
}

/// <summary>
/// Checks that no response is older than the rules allow. A response may show a version only if the origin confirmed
/// that version within its lifetime plus the applicable stale period, with no matching purge or 404 since.
/// </summary>
internal static class CacheModel
{
    /// <summary>Returns the index of the first response that violates the rule, or null if there is none.</summary>
    public static int? FindViolation(IReadOnlyList<ModelEvent> history)
    {
        for (var index = 0; index < history.Count; index++)
        {
            if (history[index] is ModelEvent.Served served && !IsAllowed(served, history.Take(index).Reverse()))
                return index;
        }
        return null;
    }

    private static bool IsAllowed(ModelEvent.Served served, IEnumerable<ModelEvent> newestFirst)
    {
        var hasFailed = false;
        foreach (var earlier in newestFirst.TakeWhile(each => !Invalidates(each, served.Url)))
        {
            hasFailed |= earlier is ModelEvent.OriginFailed;
            if (earlier is ModelEvent.Confirmed confirmed && Covers(confirmed, served, hasFailed)) return true;
        }
        return false;
    }

    private static bool Covers(ModelEvent.Confirmed confirmed, ModelEvent.Served served, bool hasFailed)
    {
        var policy = confirmed.Policy;
        var stale = Math.Max(policy.WhileRevalidating, hasFailed ? policy.OnError : 0);
        return (confirmed.Source, confirmed.Version) == (served.Url.Source, served.Version)
            && served.At - confirmed.At <= policy.Lifetime + stale;
    }

    private static bool Invalidates(ModelEvent earlier, ModelUrl url) => earlier switch
    {
        ModelEvent.NotFound missing => missing.Source == url.Source,
        ModelEvent.Purged purge => purge.Tenant == url.Tenant
            && (purge.Source ?? url.Source) == url.Source && (purge.Tag ?? url.Tag) == url.Tag,
        _ => false,
    };
}
