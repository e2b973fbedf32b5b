using Millrace.Core.Poison;
using Millrace.Edge.Dispatch.State;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Tests.Dispatch.State;

/// <summary>States with the default timeouts, and events whose time does not matter.</summary>
internal static class DispatchStates
{
    public static readonly Guid Ann = new(1, 0, 0, new byte[8]);
    public static readonly Guid Bob = new(2, 0, 0, new byte[8]);
    public static readonly Guid Cid = new(3, 0, 0, new byte[8]);

    public static TimeSpan At(double seconds) => TimeSpan.FromSeconds(seconds);

    public static DispatchStep Begin(int strikes = 0) =>
        new DispatchState(new(QueueTimeout: At(10), HedgeMin: At(0.5), AftermathMax: At(60)), At(30)).Begin(strikes);

    public static DispatchState Waiting(int strikes = 0) =>
        Begin(strikes).State.Stored(Begin(strikes).Enqueue!.Value, At(0)).State;

    public static DispatchState Claimed(Guid worker) => Begin().State.Fetch(worker).State;

    public static DispatchStep Fetch(this DispatchState state, Guid worker, bool isHedge = false) =>
        state.Fetch(worker, isHedge, At(0), hedgeAt: At(1));

    public static DispatchState Started(this DispatchState state, Guid worker) =>
        state.Started(worker, new StrikeAttempt(1, IsIsolated: false)).State;

    public static DispatchStep GaveUp(this DispatchState state, Guid worker, int? number = null) =>
        state.GaveUp(worker, number, At(0));

    public static DispatchStep Delivered(this DispatchState state, Guid worker, int attempts = 1) => state.Delivered(
        worker, ConversionOutcome.From(ConversionFailure.Damaged, "", new(default, default, attempts)));

    public static DispatchStep HedgeDue(this DispatchState state) => state.Tick(At(1), new(MayHedge: true));

    public static DispatchStep Overtaken(this DispatchState state) => state.Tick(At(0.5), new(MayRepeat: true));
}
