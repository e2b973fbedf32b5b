namespace Millrace.Top;

/// <summary>One value of a page of metrics.</summary>
/// <param name="Name">As <c>millrace_queue_depth</c>.</param>
/// <param name="Labels">By name; what they say comes from the server, and is not fit for a terminal.</param>
/// <param name="Value">Of a counter, a gauge or a bucket.</param>
internal readonly record struct Sample(string Name, IReadOnlyDictionary<string, string> Labels, double Value)
{
    /// <summary>What a label says; empty when there is none of the name.</summary>
    public string this[string label] => Labels.GetValueOrDefault(label, "");
}
