using System.ComponentModel.DataAnnotations;

namespace Millrace.Worker.Jobs;

/// <summary>A worker's settings for durable jobs, from the configuration section <c>Worker:Jobs</c>.</summary>
public sealed record JobOptions
{
    public const string Section = "Worker:Jobs";

    /// <summary>
    /// Maximum number of attempts before a job fails permanently. An attempt counts if the worker is lost while a
    /// kernel is converting the image, or if the job times out after using the CPU for most of
    /// <see cref="HoldTimeout"/>. Overload, an unavailable object store and worker shutdown do not count. Range: 1 to
    /// 100. Default: 5.
    /// </summary>
    [Range(1, 100)] public int StartsMax { get; init; } = 5;

    /// <summary>
    /// Maximum number of jobs that this worker processes concurrently. The value should exceed the number of kernels,
    /// because jobs also wait for the object store (about 25 ms per write on a busy disk). Each job holds its source
    /// image in memory. Only one source per kernel can exceed 32 MiB. Range: 1 to 1,000. Default: 8
    /// per processor or 2 per kernel, whichever is more.
    /// </summary>
    [Range(1, 1_000)] public int? HeldMax { get; init; }

    /// <summary>
    /// Maximum time that a worker may hold a job, including waits for kernels and the object store. After this time,
    /// any running conversion is finished and the job is requeued. Range: 1 second to 25 minutes, because RabbitMQ's
    /// consumer timeout is 30 minutes. Default: 10 minutes.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:01", "00:25:00")]
    public TimeSpan HoldTimeout { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// Initial delay before a job is retried after a service failure. The delay doubles with each retry and has ±50%
    /// jitter. Range: 10 ms to 10 minutes. Default: 1 second.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.010", "00:10:00")]
    public TimeSpan FirstBackoff { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Maximum delay before a job is retried, before jitter is applied. Range: 10 ms to 10 minutes. Default: 1 minute.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.010", "00:10:00")]
    public TimeSpan LastBackoff { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Number of deliveries after which a job that is being retried gets a new ticket, so that an object store outage
    /// does not cause the job to be dead-lettered. Range: 1 to 1,000. Default: 10, half the default of
    /// <c>Queue:Rabbit:DeliveryLimit</c>.
    /// </summary>
    [Range(1, 1_000)] public int RenewAfter { get; init; } = 10;

    /// <summary>Timeout for enqueueing a ticket. Range: 100 ms to 1 minute. Default: 10 seconds.</summary>
    [Range(typeof(TimeSpan), "00:00:00.100", "00:01:00")]
    public TimeSpan EnqueueTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Returns <see cref="HeldMax"/>, or its default for a worker with the given number of kernels.</summary>
    internal int GetHeldMax(int kernels) => HeldMax ?? Math.Max(8 * Environment.ProcessorCount, 2 * kernels);
}
