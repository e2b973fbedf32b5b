using System.Globalization;
using CsCheck;
using Millrace.Edge.Dispatch.State;

namespace Millrace.Edge.Tests.Dispatch.State;

public sealed class FirstSightTrackerTests
{
    private static readonly string PoisonImage = Hash(1);

    [Fact]
    public void Enter_WithUnseenImage_AdmitsFirstAndQueuesDuplicates()
    {
        var gate = new FirstSightTracker(100, 10);

        Assert.Equal(FirstSightDecision.First, gate.Enter(PoisonImage, Id(1)));
        Assert.Equal(FirstSightDecision.Wait, gate.Enter(PoisonImage, Id(2)));
        Assert.Equal(FirstSightDecision.First, gate.Enter(Hash(2), Id(3)));
    }

    [Fact]
    public void RecordOutcome_WhenHarmless_AdmitsWaitingAndLaterRequests()
    {
        var gate = CreateWithRequests(3);

        Assert.Equal([Id(2), Id(3)], gate.RecordOutcome(PoisonImage, FirstSightOutcome.Harmless));
        Assert.Equal(FirstSightDecision.Free, gate.Enter(PoisonImage, Id(9)));
        Assert.Equal(0, gate.Waiting);
    }

    [Theory]
    [InlineData(FirstSightOutcome.Death)]
    [InlineData(FirstSightOutcome.Unknown)]
    public void RecordOutcome_WhenCrashedOrUnknown_AdmitsOneWaitingRequest(FirstSightOutcome end)
    {
        var gate = CreateWithRequests(3);

        Assert.Equal([Id(2)], gate.RecordOutcome(PoisonImage, end));
        Assert.Equal([Id(3)], gate.RecordOutcome(PoisonImage, end));
        Assert.Empty(gate.RecordOutcome(PoisonImage, end));
        Assert.Equal(FirstSightDecision.First, gate.Enter(PoisonImage, Id(9)));
    }

    [Fact]
    public void Enter_WhenTooManyAreWaiting_ReturnsFull()
    {
        var gate = new FirstSightTracker(100, 1);
        gate.Enter(PoisonImage, Id(1));
        gate.Enter(PoisonImage, Id(2));

        Assert.Equal(FirstSightDecision.Full, gate.Enter(PoisonImage, Id(3)));
    }

    [Fact]
    public void Leave_WhileWaiting_RemovesRequest()
    {
        var gate = CreateWithRequests(3);

        Assert.True(gate.Leave(PoisonImage, Id(2)));
        Assert.False(gate.Leave(PoisonImage, Id(2)));
        Assert.Equal([Id(3)], gate.RecordOutcome(PoisonImage, FirstSightOutcome.Death));
    }

    [Fact]
    public void RecordCrash_ForHarmlessImage_TreatsImageAsUnseen()
    {
        var gate = CreateWithRequests(1);
        gate.RecordOutcome(PoisonImage, FirstSightOutcome.Harmless);

        gate.RecordCrash(PoisonImage);

        Assert.Equal(FirstSightDecision.First, gate.Enter(PoisonImage, Id(9)));
    }

    [Fact]
    public void SeenImageSet_IsBoundedAndKeepsRecentlyUsedEntries()
    {
        var memory = new SeenImageSet(100);
        memory.Add(Hash(0));
        for (var i = 1; i < 1000; i++)
        {
            memory.Add(Hash(i));
            Assert.True(memory.Contains(Hash(0)));
            Assert.InRange(memory.Count, 1, 100);
        }
        Assert.False(memory.Contains(Hash(500)));
    }

    [Fact]
    public void Tracker_WithAnyHistory_AdmitsOneRequestPerImageAndLosesNone() =>
        Gen.Select(Gen.Int[0, 2], Gen.Int[0, 2], Gen.Enum<FirstSightOutcome>()).Array[0, 200].Sample(events =>
        {
            var gate = new FirstSightTracker(4, 1000);
            var firsts = new Dictionary<string, Guid>();
            var waiting = new HashSet<Guid>();
            var next = 0;
            foreach (var (kind, image, end) in events)
            {
                var hash = Hash(image);
                if (kind == 0)
                {
                    var id = Id(++next);
                    var answer = gate.Enter(hash, id);
                    if (answer == FirstSightDecision.First) firsts.Add(hash, id);
                    if (answer == FirstSightDecision.Wait) waiting.Add(id);
                    if (answer == FirstSightDecision.Wait) Assert.Contains(hash, firsts.Keys);
                }
                else if (firsts.Remove(hash))
                {
                    var released = gate.RecordOutcome(hash, end);
                    Assert.All(released, id => Assert.True(waiting.Remove(id)));
                    if (end != FirstSightOutcome.Harmless && released is [var heir]) firsts.Add(hash, heir);
                }
                Assert.Equal(waiting.Count, gate.Waiting);
            }
        });

    private static FirstSightTracker CreateWithRequests(int requests)
    {
        var gate = new FirstSightTracker(100, 10);
        for (var i = 1; i <= requests; i++) gate.Enter(PoisonImage, Id(i));
        return gate;
    }

    private static string Hash(int number) =>
        number.ToString("x", CultureInfo.InvariantCulture).PadLeft(32, '0').PadRight(64, 'f');

    private static Guid Id(int number) => new(number, 0, 0, new byte[8]);
}
