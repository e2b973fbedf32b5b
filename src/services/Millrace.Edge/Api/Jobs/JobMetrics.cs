using System.Diagnostics.Metrics;
using Millrace.Core.Telemetry;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Telemetry;

namespace Millrace.Edge.Api.Jobs;

/// <summary>What is asked for at the addresses of jobs.</summary>
internal enum JobCall
{
    /// <summary>A new job.</summary>
    Submit,

    /// <summary>A job's state, or a list of jobs.</summary>
    Look,

    /// <summary>A result.</summary>
    Fetch,

    /// <summary>A job's cancellation.</summary>
    Cancel,

    Upload,

    /// <summary>What became of its webhook.</summary>
    Webhooks,
}

/// <summary>The edge's instruments for durable jobs, meter <c>Millrace.Edge</c>.</summary>
internal sealed class JobMetrics
{
    private const string Ok = "ok";
    private const string HungUpCode = "hung-up";
    private readonly Counter<long> _calls;
    private readonly Counter<long> _swept;

    /// <summary>Makes the instruments.</summary>
    public JobMetrics(IMeterFactory meters)
    {
        var meter = meters.Create(EdgeMetrics.MeterName);
        _calls = meter.CreateCounter<long>(
            "millrace.edge.jobs.requests", "{request}", "Requests about durable jobs, by call and end.")
            .FromZero(("call", "outcome"), Ends());
        _swept = meter.CreateCounter<long>(
            "millrace.edge.jobs.swept", "{job}", "Jobs that sweeps changed, by what they did.")
            .FromZero("did", "given-up", "expired", "forgotten");
    }

    /// <summary>A request was answered.</summary>
    /// <param name="call">What it asked for.</param>
    /// <param name="problem">The code of its problem; null when it has none.</param>
    public void Answered(JobCall call, string? problem) => Count(call, problem ?? Ok);

    /// <summary>The caller went away before its answer.</summary>
    public void HungUp(JobCall call) => Count(call, HungUpCode);

    /// <summary>A sweep changed a job.</summary>
    /// <param name="did">One of a closed set.</param>
    public void Swept(string did) => _swept.Add(1, new KeyValuePair<string, object?>("did", did));

    private static IEnumerable<(string Call, string Outcome)> Ends() =>
        from call in Enum.GetValues<JobCall>()
        from outcome in ProblemKinds.All.Select(kind => kind.Code).Prepend(HungUpCode).Prepend(Ok)
        select (Name(call), outcome);

    private static string Name(JobCall call) => call.ToString().ToLowerInvariant();

    private void Count(JobCall call, string outcome) =>
        _calls.Add(1, new("call", Name(call)), new("outcome", outcome));
}
