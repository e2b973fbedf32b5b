using Microsoft.Extensions.Time.Testing;
using Millrace.Queue.Rabbit.Leases;

namespace Millrace.Queue.Tests.Rabbit;

/// <summary>Tests how a consumer selects nodes, without a broker.</summary>
public sealed class ConsumerNodeSelectorTests
{
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void RecordIdleNode_WhenStallIsProven_MarksNodeSuspectTemporarily()
    {
        var nodes = new ConsumerNodeSelector<string>(3, _time);

        nodes.RecordIdleNode("one", isProven: true);

        Assert.Equal(4, nodes.Turn);
        Assert.True(nodes.IsSuspect("one"));
        Assert.False(nodes.IsSuspect("two"));
        _time.Advance(ConsumerNodeSelector<string>.SuspectDuration + TimeSpan.FromSeconds(1));
        Assert.False(nodes.IsSuspect("one"));
    }

    [Fact]
    public void RecordIdleNode_WhenStallIsUnproven_MarksNodeSuspectAfterRedelivery()
    {
        var nodes = new ConsumerNodeSelector<string>(0, _time);

        nodes.RecordIdleNode("one", isProven: false);
        Assert.False(nodes.IsSuspect("one"));
        _time.Advance(ConsumerNodeSelector<string>.RedeliveryWindow / 2);
        nodes.RecordDelivery("two", isAgain: true);

        Assert.True(nodes.IsSuspect("one"));
    }

    [Theory]
    [InlineData("two", false, 0.5)]
    [InlineData("two", true, 1.5)]
    [InlineData("one", true, 0.5)]
    public void RecordDelivery_WhenUnrelatedToIdleNode_MarksNoSuspect(string from, bool isAgain, double limits)
    {
        var nodes = new ConsumerNodeSelector<string>(0, _time);
        nodes.RecordIdleNode("one", isProven: false);

        _time.Advance(ConsumerNodeSelector<string>.RedeliveryWindow * limits);
        nodes.RecordDelivery(from, isAgain);

        Assert.False(nodes.IsSuspect("one"));
    }

    [Fact]
    public void RecordDelivery_AfterFirstDelivery_DoesNotAffectPreviousNode()
    {
        var nodes = new ConsumerNodeSelector<string>(0, _time);
        nodes.RecordIdleNode("one", isProven: false);
        nodes.RecordDelivery("two", isAgain: false);

        nodes.RecordDelivery("two", isAgain: true);

        Assert.False(nodes.IsSuspect("one"));
    }

    [Fact]
    public void RecordFailure_AdvancesToNextNode()
    {
        var nodes = new ConsumerNodeSelector<string>(0, _time);

        nodes.RecordFailure();

        Assert.Equal(1, nodes.Turn);
    }
}
