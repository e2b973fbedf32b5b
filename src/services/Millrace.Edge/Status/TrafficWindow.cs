using Millrace.Core.Availability;
using Millrace.Core.Status;

namespace Millrace.Edge.Status;

/// <summary>
/// The recent responses of this process, per minute and per hour. Time is measured with a monotonic clock, so changes
/// to the system clock have no effect. Thread-safe.
/// </summary>
internal sealed class TrafficWindow(TimeProvider time)
{
    private const int LatencyMinutes = 5;

    private readonly Lock _lock = new();
    private readonly long _start = time.GetTimestamp();
    private readonly Minute?[] _minutes = new Minute[TrafficReport.MinutesMax];
    private readonly (long Index, TrafficCounts Counts)[] _hours = new (long, TrafficCounts)[TrafficReport.HoursMax];

    public DateTimeOffset StartedAt { get; } = time.GetUtcNow();

    public DateTimeOffset Now => StartedAt + time.GetElapsedTime(_start);

    /// <summary>Counts a response.</summary>
    /// <param name="error">The error that the response contained, or null.</param>
    public void Add(ResponseKind kind, TimeSpan latency, ErrorReport? error)
    {
        var added = default(ResponseCounts).With(kind);
        var counts = new TrafficCounts(added.Good, added.Bad, added.Shed);
        var bucket = LatencyHistogram.GetBucket(latency);
        lock (_lock)
        {
            var ticks = Now.UtcTicks;
            var (minute, hourIndex) = (FindOrAdd(ticks), ticks / TimeSpan.TicksPerHour);
            minute.Add(counts, bucket);
            if (error is not null) minute.Add(error);
            ref var hour = ref _hours[hourIndex % _hours.Length];
            hour = (hourIndex, hour.Index == hourIndex ? hour.Counts.Plus(counts) : counts);
        }
    }

    /// <summary>Records an error without counting its response.</summary>
    public void Add(ErrorReport error)
    {
        lock (_lock) FindOrAdd(Now.UtcTicks).Add(error);
    }

    /// <summary>Returns the current counts.</summary>
    /// <param name="since">The hours that ended before this value of <see cref="Now"/> are omitted.</param>
    public TrafficReport Read(DateTimeOffset since)
    {
        lock (_lock)
        {
            var now = Now;
            var current = now.UtcTicks / TimeSpan.TicksPerMinute;
            var minutes = Enumerable.Range(0, _minutes.Length).Select(age => Find(current - age)).ToList();
            var counts = minutes.ConvertAll(minute => minute?.Counts ?? default);
            var latest = minutes.Take(LatencyMinutes + 1).OfType<Minute>().ToList();
            return new TrafficReport(
                counts[0].Plus(counts[1]).GetTotal() / GetRateSeconds(now), counts, ReadHours(since),
                [.. Enumerable.Range(0, LatencyHistogram.Length)
                    .Select(bucket => latest.Sum(minute => minute.Latencies[bucket]))],
                [.. ErrorReport.Merge(minutes.OfType<Minute>().SelectMany(minute => minute.Errors.Values))]);
        }
    }

    private Minute FindOrAdd(long ticks)
    {
        var index = ticks / TimeSpan.TicksPerMinute;
        return Find(index) ?? (_minutes[index % _minutes.Length] = new Minute(index));
    }

    private Minute? Find(long index) =>
        _minutes[index % _minutes.Length] is { } minute && minute.Index == index ? minute : null;

    private double GetRateSeconds(DateTimeOffset now) => Math.Clamp(
        (now - StartedAt).TotalSeconds, 1,
        TimeSpan.FromTicks(TimeSpan.TicksPerMinute + (now.UtcTicks % TimeSpan.TicksPerMinute)).TotalSeconds);

    private List<TrafficHour> ReadHours(DateTimeOffset since) =>
    [
        .. _hours.Where(hour => hour.Counts != default && hour.Index >= since.UtcTicks / TimeSpan.TicksPerHour)
            .Select(hour => new TrafficHour(new(hour.Index * TimeSpan.TicksPerHour, TimeSpan.Zero), hour.Counts)),
    ];

    private sealed class Minute(long index)
    {
        public long Index => index;

        public TrafficCounts Counts { get; private set; }

        public long[] Latencies { get; } = new long[LatencyHistogram.Length];

        // Error codes are a closed set, which bounds the size.
        public Dictionary<string, ErrorReport> Errors { get; } = [];

        public void Add(TrafficCounts counts, int bucket)
        {
            Counts = Counts.Plus(counts);
            Latencies[bucket]++;
        }

        public void Add(ErrorReport error) =>
            Errors[error.Code] = error with { Count = (Errors.GetValueOrDefault(error.Code)?.Count ?? 0) + 1 };
    }
}
