namespace Millrace.ClusterChecks.Checks.Fleet;

/// <summary>Computes the check's figures from the records of the clients and the kernels.</summary>
internal sealed class FleetHistory(IReadOnlyList<FleetRequest> requests, IReadOnlyList<KernelRun> runs)
{
    private IEnumerable<FleetRequest> Successes => requests.Where(request => request.Error is null);

    /// <summary>Returns the number of correct results that clients received per second.</summary>
    public double GetRate(Interval window) =>
        Successes.Count(request => window.Contains(request.Open.End)) / window.Seconds;

    /// <summary>Returns the mean number of busy kernels.</summary>
    public double GetBusy(Interval window) => window.GetMeanConcurrency(runs.Select(run => run.Busy));

    /// <summary>
    /// Returns the mean number of kernels that did useful work. Repeated conversions and conversions whose result never
    /// reached a client do not count, unless the result was lost because an edge was killed after the window.
    /// </summary>
    public double GetUsefullyBusy(Interval window)
    {
        var lostLater = requests.Where(
            request => request.Error == FleetRequest.Disconnected && request.Open.End >= window.End);
        var wanted = Successes.Concat(lostLater).Select(request => request.Serial);
        return window.GetMeanConcurrency(runs.IntersectBy(wanted, run => run.Serial).Select(run => run.Busy));
    }

    /// <summary>Returns the mean number of requests in flight at an edge. Only successful requests count.</summary>
    public double GetInFlight(Interval window, Uri edge) =>
        window.GetMeanConcurrency(Successes.Where(request => request.Edge == edge).Select(request => request.Open));

    /// <summary>Returns a percentile of the response time, in seconds, or 0 if there was no response.</summary>
    public double GetLatency(Interval window, double quantile)
    {
        var sorted = Successes.Where(request => window.Contains(request.Open.End))
            .Select(request => request.Open.Seconds).Order().ToList();
        return sorted.ElementAtOrDefault((int)(quantile * (sorted.Count - 1)));
    }

    /// <summary>
    /// Counts the failed requests by error, except those that lost their connection to a killed edge.
    /// </summary>
    /// <param name="killedAt">The time just before the edge was killed.</param>
    public IReadOnlyDictionary<string, int> CountErrors(Uri killed, double killedAt) => requests
        .Where(request => request.Error is not null)
        .Where(request => request.Error != FleetRequest.Disconnected || request.Edge != killed
            || request.Open.End < killedAt)
        .CountBy(request => request.Error!).ToDictionary();
}
