using Millrace.Core.Tickets;

namespace Millrace.Edge.Admission;

/// <summary>
/// Orders the requests that wait for admission in one line per tenant and lane. Only the first request in a line asks
/// for a slot, so the work of releasing a slot does not grow with the length of the lines. Thread-safe.
/// </summary>
internal sealed class WaitingLines
{
    private readonly Lock _lock = new();
    private readonly Dictionary<(string Tenant, Lane Lane), LinkedList<TaskCompletionSource>> _lines = [];

    /// <summary>Joins the end of a line. Dispose the result to leave the line.</summary>
    public Position Join(string tenant, Lane lane)
    {
        var turn = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_lock)
        {
            if (!_lines.TryGetValue((tenant, lane), out var line)) _lines[(tenant, lane)] = line = [];
            if (line.Count == 0) turn.SetResult();
            var node = line.AddLast(turn);
            return new Position(turn.Task, () => Leave((tenant, lane), node));
        }
    }

    private void Leave((string, Lane) key, LinkedListNode<TaskCompletionSource> node)
    {
        lock (_lock)
        {
            if (node.List is not { } line) return;
            line.Remove(node);
            if (line.First is { } first) first.Value.TrySetResult();
            else _lines.Remove(key);
        }
    }

    /// <summary>A request's position in a line.</summary>
    internal sealed class Position(Task isFirst, Action leave) : IDisposable
    {
        /// <summary>Completes when the request is the first in its line.</summary>
        public Task Turn => isFirst;

        public void Dispose() => leave();
    }
}
