using System.Collections.Concurrent;

namespace Millrace.Core.Availability;

/// <summary>The response counters of the services that run in this process. Thread-safe.</summary>
public sealed class ResponseCounters(TimeProvider time)
{
    private readonly ConcurrentDictionary<string, ResponseCounter> _tallies = new();

    /// <summary>Returns the counter of a service, creating it on first use.</summary>
    public ResponseCounter GetCounter(ServiceDefinition service) =>
        _tallies.GetOrAdd(service.Role, _ => new ResponseCounter(time));
}
