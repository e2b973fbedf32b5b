using System.Diagnostics.Metrics;
using Millrace.Core.Telemetry;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Telemetry;

namespace Millrace.Edge.Api.Jobs;

/// <summary>The operations of the job endpoints.</summary>
internal enum JobCall
{
    /// <summary>Submit a job.</summary>
    Submit,

    /// <summary>Get a job or list jobs.</summary>
    Look,

    /// <summary>Download a result.</summary>
    Fetch,

    /// <summary>Cancel a job.</summary>
    Cancel,

    Upload,

    /// <summary>Get the delivery status of a job's webhook.</summary>
    Webhooks,

    /// <summary>Any request for stored originals.</summary>
    Originals,
}

/// <summary>The edge's metrics for durable jobs, in the <c>Millrace.Edge</c> meter.</summary>
internal sealed class JobMetrics
{
    private const string Ok = "ok";
    private const string HungUpCode = "hung-up";
    private readonly Counter<long> _calls;
    private readonly Counter<long> _swept;

    public JobMetrics(IMeterFactory meters)
    {
        var meter = meters.Create(EdgeMetrics.MeterName);
        _calls = meter.CreateCounter<long>(
            "millrace.edge.jobs.requests", "{request}", "Requests to the job endpoints, by operation and outcome.")
            .InitializeToZero(("call", "outcome"), GetTagCombinations());
        _swept = meter.CreateCounter<long>(
            "millrace.edge.jobs.swept", "{job}",
            "Number of jobs that the periodic cleanup abandoned, marked as expired or deleted, by action.")
            .InitializeToZero("did", "given-up", "expired", "forgotten");
    }

    /// <summary>Counts a completed request.</summary>
    /// <param name="problem">The error code, or null if the request succeeded.</param>
    public void Completed(JobCall call, string? problem) => Count(call, problem ?? Ok);

    /// <summary>Counts a request whose client disconnected before the response.</summary>
    public void ClientDisconnected(JobCall call) => Count(call, HungUpCode);

    /// <summary>Counts a job that a sweep has changed.</summary>
    /// <param name="did">The action: <c>given-up</c>, <c>expired</c> or <c>forgotten</c>.</param>
    public void Swept(string did) => _swept.Add(1, new KeyValuePair<string, object?>("did", did));

    private static IEnumerable<(string Call, string Outcome)> GetTagCombinations() =>
        from call in Enum.GetValues<JobCall>()
        from outcome in ProblemKinds.All.Select(kind => kind.Code).Prepend(HungUpCode).Prepend(Ok)
        select (Name(call), outcome);

    private static string Name(JobCall call) => call.ToString().ToLowerInvariant();

    private void Count(JobCall call, string outcome) =>
        _calls.Add(1, new("call", Name(call)), new("outcome", outcome));
}
