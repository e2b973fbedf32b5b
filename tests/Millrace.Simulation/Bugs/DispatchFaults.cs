using Millrace.Core.Poison;
using Millrace.Edge.Dispatch.State;

namespace Millrace.Simulation.Bugs;

/// <summary>Plants bugs in the edge's dispatch state machine.</summary>
internal static class DispatchFaults
{
    /// <summary>Returns a hook that alters dispatch steps according to the bug.</summary>
    public static Func<DispatchState, DispatchStep, DispatchStep> CreateHook(PlantedBug bug) => bug switch
    {
        PlantedBug.RetryForgotten => static (_, step) =>
            step.Enqueue is { Attempt: > 1, IsHedge: false } ? new DispatchStep(step.State) : step,
        PlantedBug.LossNotCounted => static (_, step) =>
            step.IsStrike ? step.State.StrikeCounted(PoisonVerdict.Clear) : step,
        _ => static (_, step) => step,
    };
}
