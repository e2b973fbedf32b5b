namespace Millrace.Top;

/// <summary>The Prometheus names of the metrics that <c>millrace top</c> displays.</summary>
internal static class MetricNames
{
    public const string Info = "target_info";
    public const string Requests = "http_server_request_duration_seconds_count";
    public const string RequestBuckets = "http_server_request_duration_seconds_bucket";
    public const string InFlight = "millrace_edge_in_flight";
    public const string QueueDepth = "millrace_queue_depth";
    public const string QueueAge = "millrace_queue_oldest_age_seconds";
    public const string Kernels = "millrace_worker_kernels";
    public const string KernelDeaths = "millrace_worker_kernel_deaths_total";
    public const string KernelMemory = "millrace_worker_kernel_memory_bytes";
    public const string Memory = "dotnet_process_memory_working_set_bytes";
    public const string Processor = "dotnet_process_cpu_time_seconds_total";

    /// <summary>The name prefixes of the metrics to parse. All other metrics are skipped.</summary>
    public static IReadOnlyList<string> Prefixes { get; } =
    [
        Info, Requests, RequestBuckets, InFlight, QueueDepth, QueueAge, Kernels, KernelDeaths, KernelMemory, Memory,
        Processor,
    ];
}
