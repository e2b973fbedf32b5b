using Millrace.Core.Poison;
using Millrace.Edge.Dispatch.State;

namespace Millrace.Simulation.Bugs;

/// <summary>Plants bugs in the edge's dispatch state machine.</summary>
internal static class DispatchFaults
{
    /// <summary>Returns a hook that alters dispatch steps according to the bug.</summary>
    public static Func<DispatchState, DispatchStep, DispatchStep> CreateHook(PlantedBug bug) => bug switch
    {
        // The state is discarded too, because otherwise the broker's redelivery of the lost ticket acts as the retry.
        PlantedBug.RetryForgotten => static (before, step) =>
            step.Enqueue is { Attempt: > 1, IsHedge: false } ? new DispatchStep(before) : step,
        PlantedBug.LossNotCounted => static (_, step) =>
            step.Strike is not null ? step.State.StrikeCounted(PoisonVerdict.Clear) : step,
        _ => static (_, step) => step,
    };
}
