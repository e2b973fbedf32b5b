using System.ComponentModel;

namespace Millrace.Edge.Erasure;

/// <summary>What one request of an erasure has removed, and what remains to be done.</summary>
internal sealed record ErasureDto(
    [property: Description("The number of originals that this request erased.")] int Originals,
    [property: Description("The number of entries of the trash that this request erased.")] int TrashEntries,
    [property: Description("The number of jobs that this request erased, with their webhook deliveries.")] int Jobs,
    [property: Description("The number of events of uploads that this request erased.")] int Events,
    [property: Description("The number of unfinished uploads that this request erased.")] int Uploads,
    [property: Description("Whether the erasure is complete. If not, repeat the request.")] bool Complete)
{
    public static ErasureDto Nothing { get; } = new(0, 0, 0, 0, 0, false);

    [Description("If present, the repeated request must have this value as its cursor.")]
    public string? Next { get; init; }

    [Description("If present, what the erasure is waiting for. Repeat the request after Retry-After.")]
    public string? WaitingFor { get; init; }
}
