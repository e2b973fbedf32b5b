namespace Millrace.Bench.Ceiling;

/// <summary>The registers and the top of the stack of a thread, at a moment when it was using a processor.</summary>
/// <param name="Words">A copy of the stack, beginning at <paramref name="StackPointer"/>.</param>
internal sealed record StackSample(
    int ProcessId, ulong FramePointer, ulong StackPointer, ulong InstructionPointer, ulong[] Words)
{
    // A chain of frames that does not lead here is a coincidence, or remains from an earlier call.
    private static readonly MethodName ThreadStart = new("System.Threading.Thread", "StartCallback");

    /// <summary>Returns the managed methods on the stack, beginning with the innermost.</summary>
    /// <returns>No methods if the thread is a native one, or its stack is longer than the copy.</returns>
    /// <remarks>
    /// The C library uses the frame pointer for other values, for example during <c>send</c>, so perf's own stacks lose
    /// those system calls. The first frame is then searched on the stack.
    /// </remarks>
    public IReadOnlyList<MethodName> GetMethods(MethodMap map)
    {
        var slots = Enumerable.Range(0, Words.Length).Select(index => StackPointer + ((ulong)index * sizeof(ulong)));
        var callers = slots.Prepend(FramePointer)
            .Select(frame => Walk(frame).Select(map.Find).OfType<MethodName>().ToList())
            .FirstOrDefault(methods => methods.Contains(ThreadStart));
        if (callers is null) return [];
        return map.Find(InstructionPointer) is { } current ? [current, .. callers] : callers;
    }

    // A frame holds the address of its caller's frame, which is higher, and then the return address.
    private IEnumerable<ulong> Walk(ulong frame)
    {
        while (frame >= StackPointer && frame % sizeof(ulong) == 0)
        {
            var index = (frame - StackPointer) / sizeof(ulong);
            if (index + 1 >= (ulong)Words.Length) yield break;
            yield return Words[index + 1];
            if (Words[index] <= frame) yield break;
            frame = Words[index];
        }
    }
}
