using CsCheck;
using Millrace.Core.Poison;
using Millrace.Core.WorkerProtocol;
using Millrace.Edge.Dispatch.State;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Tests.Dispatch.State;

/// <summary>Checks the invariants of the dispatch state machine against random event sequences.</summary>
public sealed class DispatchHistoryTests
{
    private const int EventKinds = 14;

    [Fact]
    public void AnyHistory_EndsAtMostOnceWithAtMostThreeAttemptsAndOneHedge() =>
        Gen.Select(Gen.Int[0, EventKinds - 1], Gen.Int[1, 4]).Array[0, 60].Sample(events =>
        {
            var life = new Model();
            foreach (var (kind, worker) in events) life.Apply(kind, new Guid(worker, 0, 0, new byte[8]));

            Assert.InRange(life.Tickets, 1, DispatchState.AttemptsMax);
            Assert.InRange(life.Hedges, 0, 1);
            Assert.InRange(life.Ends, 0, 1);
            Assert.Equal(life.Ends == 1, life.State.HasEnded);
        });

    [Fact]
    public void AnyUnfinishedHistory_CanBeFinishedByHealthyWorker() =>
        Gen.Select(Gen.Int[0, EventKinds - 1], Gen.Int[1, 4]).Array[0, 60].Sample(events =>
        {
            var life = new Model();
            foreach (var (kind, worker) in events) life.Apply(kind, new Guid(worker, 0, 0, new byte[8]));
            for (var worker = 1; worker <= 4; worker++) life.Lose(new Guid(worker, 0, 0, new byte[8]));
            if (life.State.HasEnded) return;

            var honest = new Guid(9, 0, 0, new byte[8]);
            Assert.Equal(ClaimStatus.Granted, life.State.Fetch(honest, isHedge: false).Answer);
            Assert.True(life.State.Fetch(honest, isHedge: false).State.Delivered(honest).IsTaken);
        });

    /// <summary>Applies events to one conversion and checks the invariants after each step.</summary>
    private sealed class Model
    {
        private int _dropped;
        private TimeSpan _now;

        public Model() => ApplyStep(DispatchStates.Begin());

        public DispatchState State { get; private set; }

        public int Tickets { get; private set; }

        public int Hedges { get; private set; }

        public int Ends { get; private set; }

        private TicketCopy Latest => new(State.Attempt, State.Strikes, TicketCause.First);

        public void Apply(int kind, Guid worker)
        {
            if (kind < 5) ApplyWorkerEvent(kind, worker);
            else if (kind < 12) ApplyEdgeEvent(kind, worker);
            else if (IsRare(worker)) ApplyFinalEvent(kind);
        }

        public void Lose(Guid worker)
        {
            ApplyStep(State.WorkerLost(worker));
            while (State.PendingStrikes > 0) Strike(PoisonVerdict.Suspect);
        }

        private static bool IsRare(Guid worker) => worker.ToByteArray()[0] == 1;

        private void ApplyWorkerEvent(int kind, Guid worker)
        {
            switch (kind)
            {
                case 0 or 1: Fetch(worker, isHedge: kind == 1); break;
                case 2: State = State.Started(worker); break;
                case 3: GiveUp(worker); break;
                default: Deliver(worker); break;
            }
        }

        // Events that end a conversion are rare, so that most histories are long.
        private void ApplyFinalEvent(int kind)
        {
            if (kind == 12) ApplyStep(State.Rejected(Latest));
            else Tick(TimeSpan.FromSeconds(30));
        }

        private void ApplyEdgeEvent(int kind, Guid worker)
        {
            switch (kind)
            {
                case 5: ApplyStep(State.WorkerLost(worker)); break;
                case 6: ApplyStep(State.Abandoned(worker)); break;
                case 7: Strike(IsRare(worker) ? PoisonVerdict.Quarantined : PoisonVerdict.Suspect); break;
                case 8: Tick(State.NextTick); break;
                case 9: ApplyStep(State.Stored(Latest, _now)); break;
                case 10: Tick(_now + TimeSpan.FromSeconds(10)); break;
                default: ApplyStep(State.InvalidResult(worker, _now)); break;
            }
        }

        // A ticket is replaced only after another was dropped, so replacements cannot fill the queue.
        private void GiveUp(Guid worker)
        {
            var step = State.GaveUp(worker, number: null, _now);
            State = step.State;
            Assert.Null(step.End);
            if (step.Enqueue is not null) Assert.True(_dropped-- > 0 && State.IsUnclaimed && !State.HasEnded);
        }

        private bool IsConverting(Guid worker) =>
            new[] { State.First, State.Second }.Any(claim => claim is { Started: not null } c && c.Worker == worker);

        // A few ticks handle everything that is due, so the timer cannot spin.
        private void Tick(TimeSpan at)
        {
            if (State.HasEnded) return;
            if (at > _now) _now = at;
            for (var ticks = 0; State.NextTick <= _now; ticks++)
            {
                Assert.InRange(ticks, 0, 2);
                ApplyStep(State.Tick(_now, new(SawOutage: true, MayRepeat: true, MayHedge: true)));
            }
        }

        private void Strike(PoisonVerdict verdict)
        {
            if (State.PendingStrikes > 0) ApplyStep(State.StrikeCounted(verdict));
        }

        private void Deliver(Guid worker)
        {
            var hadEnded = State.HasEnded;
            var step = State.Delivered(worker);
            State = step.State;
            Assert.Equal(!hadEnded, step.IsTaken);
            if (step.IsTaken) Ends++;
        }

        private void Fetch(Guid worker, bool isHedge)
        {
            var before = State;
            var step = before.Fetch(worker, isHedge, _now, hedgeAt: TimeSpan.Zero);
            State = step.State;
            if (before.HasEnded) Assert.Equal(ClaimStatus.Gone, step.Answer);
            if (step.Answer is ClaimStatus.Gone or ClaimStatus.Later) Assert.Equal(before, State);
            if (step.Answer == ClaimStatus.Taken)
                Assert.Equal((before.First, before.Second), (State.First, State.Second));
            if (step.Answer == ClaimStatus.Taken || IsConverting(worker)) _dropped++;
            if (State is { First: { } first, Second: { } second })
            {
                Assert.NotEqual(first.Worker, second.Worker);
                Assert.True(first.IsHedge || second.IsHedge);
            }
        }

        private void ApplyStep(DispatchStep step)
        {
            var hadEnded = State.HasEnded;
            State = step.State;
            if (step.Enqueue is { IsHedge: true }) Hedges++;
            if (step.Enqueue is { IsHedge: false } copy)
            {
                Assert.Equal(++Tickets, copy.Attempt);
                Assert.True(State.IsUnclaimed);
                Assert.Equal(0, State.PendingStrikes);
            }
            if (step.Enqueue is not null) Assert.False(hadEnded);
            if (step.End is not { } failure) return;
            Assert.False(hadEnded);
            Assert.True(failure != ConversionFailure.WorkerLost || State.Attempt == DispatchState.AttemptsMax);
            Ends++;
        }
    }
}
