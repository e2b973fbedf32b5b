namespace Millrace.Top;

/// <summary>A single sample of a counter, gauge or histogram bucket.</summary>
/// <param name="Name">The metric name, for example <c>millrace_queue_depth</c>.</param>
/// <param name="Labels">The label values by name. They are untrusted and must be sanitized before display.</param>
internal readonly record struct Sample(string Name, IReadOnlyDictionary<string, string> Labels, double Value)
{
    /// <summary>Gets the value of a label, or an empty string if the label is absent.</summary>
    public string this[string label] => Labels.GetValueOrDefault(label, "");
}
