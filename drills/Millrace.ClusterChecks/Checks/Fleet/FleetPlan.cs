using System.Globalization;
using System.Text.Json.Nodes;
using Millrace.Engines;
using Millrace.Harness.Hosts;

namespace Millrace.ClusterChecks.Checks.Fleet;

/// <summary>Predicts the fleet's limit with <c>millrace capacity</c>.</summary>
/// <param name="program">The path of the millrace executable.</param>
/// <param name="calibration">
/// A load test of one edge, which provides the CPU time per request.
/// </param>
/// <param name="requests">The number of successful requests in that test.</param>
internal sealed class FleetPlan(string program, IReadOnlyList<FleetSample> calibration, double requests)
{
    private const double Rps = 1000;
    private const double CostMin = 0.01;
    private const double CostMax = 1000;

    /// <summary>Returns the predicted maximum of requests per second.</summary>
    /// <param name="cores">The cores that all processes share.</param>
    /// <param name="isCalibrated">Whether measured costs replace the defaults for edges, workers and brokers.</param>
    public async Task<double> PredictAsync(TimeSpan sleep, double cores, bool isCalibrated)
    {
        var options = new Dictionary<string, double>
        {
            ["rps"] = Rps,
            ["jobs-percent"] = 0,
            ["image-kb"] = FleetClient.SourceBytes / 1000.0,
            ["result-kb"] = StandInKernel.ResultBytes / 1000.0,
            ["cores"] = Environment.ProcessorCount,
            ["edges"] = FleetRoles.EdgeCount,
            ["workers"] = FleetRoles.WorkerCount,
            ["kernels"] = FleetRoles.KernelsPerWorker,
            ["conversion-ms"] = sleep.TotalMilliseconds,
            ["kernel-ms"] = GetCost(cpu => cpu.Harness),
        };
        if (isCalibrated)
        {
            options["edge-ms"] = GetCost(cpu => cpu.Edges);
            options["worker-ms"] = GetCost(cpu => cpu.Workers);
            options["queue-ms"] = GetCost(cpu => cpu.Brokers);
        }
        var arguments = options.Select(
            option => string.Create(CultureInfo.InvariantCulture, $"--{option.Key}={option.Value}"));
        var json = await Shell.RunAsync(EngineHost.Loopback, program, ["capacity", "--json", .. arguments]);
        var parts = JsonNode.Parse(json)!["parts"]!.AsArray();

        // The plan gives each server its own cores, whereas all servers of the check share one machine.
        var coresNeeded = parts.Sum(part => (double?)part!["needs"]!["cores"] ?? 0);
        return Math.Min(Rps * cores / coresNeeded, parts.Min(part => (double?)part!["fullAtRpsAllUp"])!.Value);
    }

    // The limits keep the plan running when no request has succeeded, so that the check can report its other results.
    private double GetCost(Func<CpuUsage, double> seconds) =>
        Math.Clamp(1000 * calibration.Sum(sample => seconds(sample.Cpu)) / requests, CostMin, CostMax);
}
