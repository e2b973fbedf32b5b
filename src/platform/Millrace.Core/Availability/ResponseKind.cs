namespace Millrace.Core.Availability;

/// <summary>Specifies how a response counts toward a service's availability.</summary>
public enum ResponseKind
{
    /// <summary>The service behaved correctly. This includes requests rejected because of a client error.</summary>
    Good,

    /// <summary>The request failed because of a fault in the service or one of its dependencies.</summary>
    Bad,

    /// <summary>
    /// The request was rejected because of overload. This is not a fault of the service, but a client sees a failure.
    /// </summary>
    Shed,

    /// <summary>The client disconnected before the response, so the result is unknown.</summary>
    Unheard,
}

/// <summary>The number of responses of each <see cref="ResponseKind"/>.</summary>
public readonly record struct ResponseCounts(long Good, long Bad, long Shed, long Unheard)
{
    /// <summary>The number of responses from which availability is computed.</summary>
    public long Eligible => Good + Bad;

    /// <summary>The fraction of good responses, from 0 to 1, or null if there were no good or bad responses.</summary>
    public double? Availability => Eligible == 0 ? null : (double)Good / Eligible;

    /// <summary>
    /// Returns the remaining fraction of the error budget: 1 if nothing failed, 0 if the budget is used up, and a
    /// negative value if it is exceeded. Returns null if there were no good or bad responses.
    /// </summary>
    /// <param name="objective">The target fraction of good responses, between 0 and 1 exclusive.</param>
    public double? GetRemainingBudget(double objective) =>
        Eligible == 0 ? null : 1 - (Bad / ((1 - objective) * Eligible));

    /// <summary>Returns the counts as clients experience them, in which shed requests are failures.</summary>
    public ResponseCounts ForClients() => this with { Bad = Bad + Shed, Shed = 0 };

    /// <summary>Returns these counts with one response added.</summary>
    public ResponseCounts With(ResponseKind kind) => kind switch
    {
        ResponseKind.Good => this with { Good = Good + 1 },
        ResponseKind.Bad => this with { Bad = Bad + 1 },
        ResponseKind.Shed => this with { Shed = Shed + 1 },
        ResponseKind.Unheard => this with { Unheard = Unheard + 1 },
        _ => throw new ArgumentOutOfRangeException(nameof(kind), kind, "Unknown response kind."),
    };

    /// <summary>Returns the sum of these counts and another set of counts.</summary>
    public ResponseCounts Plus(ResponseCounts other) =>
        new(Good + other.Good, Bad + other.Bad, Shed + other.Shed, Unheard + other.Unheard);
}
