using Millrace.Drills.History;

namespace Millrace.Drills.Faults;

/// <summary>Injects faults and records them in the history.</summary>
internal sealed class FaultInjector(HistoryRecorder history, Action<string> say, TimeProvider time)
{
    private const string Nemesis = "nemesis";

    /// <summary>
    /// Injects a fault for the given duration, records the evidence that it took effect, and heals it.
    /// </summary>
    public Task InjectAsync(IFault fault, TimeSpan length, CancellationToken cancellationToken) =>
        InjectAsync(fault, () => Task.Delay(length, time, cancellationToken), cancellationToken);

    /// <summary>Injects a fault while an action runs, records the evidence that it took effect, and heals it.</summary>
    public async Task InjectAsync(IFault fault, Func<Task> meanwhile, CancellationToken cancellationToken)
    {
        Record(fault.Name, EntryType.Invoke, "", Operation.Fault);
        try
        {
            await fault.InjectAsync(cancellationToken);
            await meanwhile();
            var trace = await fault.GetEvidenceAsync(cancellationToken);
            if (trace is null) Record(fault.Name, EntryType.Info, "no evidence", Operation.Fault);
            else Record(fault.Name, EntryType.Ok, trace, Operation.Fault);
        }
        catch (Exception exception) when (LogFailure(fault, exception))
        {
            throw;
        }
        finally
        {
            await fault.HealAsync(CancellationToken.None);
            Record(fault.Name, EntryType.Ok, "", Operation.Heal);
        }
    }

    /// <summary>
    /// Records a fault event and its evidence. Drills call this directly when the load itself is the fault.
    /// </summary>
    public void Record(string name, EntryType type, string trace, string operation = Operation.Fault)
    {
        history.Append(new HistoryEntry
        {
            Process = Nemesis,
            F = operation,
            Key = name,
            Type = type,
            Status = trace,
        });
        say(operation == Operation.Heal ? $"healed: {name}" : $"fault: {name} {trace}".TrimEnd());
    }

    // An exception filter that logs before healing starts. If the injection failed, healing may also fail, and its
    // exception would hide this one.
    private bool LogFailure(IFault fault, Exception exception)
    {
        say($"aborted: {fault.Name}: {exception.Message}");
        return false;
    }
}
