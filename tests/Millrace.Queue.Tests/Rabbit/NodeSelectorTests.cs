using Millrace.Queue.Rabbit.Links;

namespace Millrace.Queue.Tests.Rabbit;

public sealed class NodeSelectorTests
{
    private const int Turns = 48 * NodeSelector.ProbeInterval;

    private const int Probes = Turns / NodeSelector.ProbeInterval;

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(5)]
    public void Choose_WhenLatenciesAreSimilar_UsesPreferredNodeAndProbesOthers(int home)
    {
        var counts = Count(home, Usable(5), Usable(9), Usable(7));

        Assert.Equal(Turns - (Probes * 2 / 3), counts[home % 3]);
        Assert.All(counts, count => Assert.True(count >= Probes / 3));
    }

    [Fact]
    public void Choose_WhenPreferredNodeIsSlow_OnlyProbesIt()
    {
        var counts = Count(1, Usable(5), Usable(500), Usable(7));

        Assert.Equal([Probes / 3, Probes / 3, Turns - (Probes * 2 / 3)], counts);
    }

    [Fact]
    public void Choose_WhenPreferredNodeIsUnusable_UsesNextNode()
    {
        var counts = Count(1, Usable(5), new NodePublishState(false, TimeSpan.Zero), Usable(7));

        Assert.Equal([Probes / 3, 0, Turns - (Probes / 3)], counts);
    }

    [Fact]
    public void Choose_WhenNoNodeIsUsable_ReturnsMinusOne()
    {
        Assert.Equal(-1, NodeSelector.Choose([new NodePublishState(false, TimeSpan.Zero)], home: 0, turn: 3));
    }

    private static NodePublishState Usable(int milliseconds) => new(true, TimeSpan.FromMilliseconds(milliseconds));

    private static int[] Count(int home, params NodePublishState[] nodes)
    {
        var counts = new int[nodes.Length];
        for (var turn = 0u; turn < Turns; turn++) counts[NodeSelector.Choose(nodes, home, turn)]++;
        return counts;
    }
}
