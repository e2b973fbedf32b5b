using System.Diagnostics.Metrics;
using Millrace.Core.Telemetry;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Telemetry;

namespace Millrace.Edge.Api.Requests;

/// <summary>The operations that <see cref="ApiMetrics"/> distinguishes.</summary>
internal enum ApiCall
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

/// <summary>Counts the requests for jobs, webhooks and originals, in the <c>Millrace.Edge</c> meter.</summary>
internal sealed class ApiMetrics
{
    private const string Ok = "ok";
    private const string HungUpCode = "hung-up";
    private readonly Counter<long> _calls;

    public ApiMetrics(IMeterFactory meters)
    {
        var meter = meters.Create(EdgeMetrics.MeterName);
        _calls = meter.CreateCounter<long>(
            "millrace.edge.jobs.requests", "{request}", "Requests to the job endpoints, by operation and outcome.")
            .InitializeToZero(("call", "outcome"), GetTagCombinations());
    }

    /// <summary>Counts a completed request.</summary>
    /// <param name="problem">The error code, or null if the request succeeded.</param>
    public void Completed(ApiCall call, string? problem) => Count(call, problem ?? Ok);

    /// <summary>Counts a request whose client disconnected before the response.</summary>
    public void ClientDisconnected(ApiCall call) => Count(call, HungUpCode);

    private static IEnumerable<(string Call, string Outcome)> GetTagCombinations() =>
        from call in Enum.GetValues<ApiCall>()
        from outcome in ProblemKinds.All.Select(kind => kind.Code).Prepend(HungUpCode).Prepend(Ok)
        select (Name(call), outcome);

    private static string Name(ApiCall call) => call.ToString().ToLowerInvariant();

    private void Count(ApiCall call, string outcome) =>
        _calls.Add(1, new("call", Name(call)), new("outcome", outcome));
}
