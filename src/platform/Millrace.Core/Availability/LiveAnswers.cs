using System.Collections.Concurrent;

namespace Millrace.Core.Availability;

/// <summary>The response counters of the services that run in this process. Thread-safe.</summary>
public sealed class LiveAnswers(TimeProvider time)
{
    private readonly ConcurrentDictionary<string, AnswerTally> _tallies = new();

    /// <summary>Returns the counter of a service, creating it on first use.</summary>
    public AnswerTally Of(ServiceDefinition service) => _tallies.GetOrAdd(service.Role, _ => new AnswerTally(time));
}
