using CsCheck;
using Millrace.Webhooks.Endpoints;

namespace Millrace.Webhooks.Tests;

public sealed class EndpointCircuitTests
{
    private static readonly DateTimeOffset Now = new(2026, 11, 25, 3, 0, 0, TimeSpan.Zero);

    [Fact]
    public void Circuit_AfterFiveFailures_OpensAndAllowsOneProbe()
    {
        var circuit = default(EndpointCircuit);
        for (var i = 0; i < EndpointCircuit.FailuresMax; i++) circuit = circuit.WithResult(false, Now);

        Assert.False(circuit.Enter(Now).May);
        var later = Now + EndpointCircuit.OpenFirst;
        var (may, probing) = circuit.Enter(later);
        Assert.True(may);
        Assert.False(probing.Enter(later).May);
        Assert.Equal(default, probing.WithResult(true, later));
        Assert.Equal(later + (2 * EndpointCircuit.OpenFirst), probing.WithResult(false, later).OpenUntil);
        Assert.True(probing.WithAbortedAttempt().Enter(later).May);
    }

    [Fact]
    public void Circuit_WhenInFlightAttemptsFail_DoesNotExtendOpenTime()
    {
        var circuit = default(EndpointCircuit);
        for (var i = 0; i < 20; i++) circuit = circuit.WithResult(false, Now);

        Assert.Equal(Now + EndpointCircuit.OpenFirst, circuit.OpenUntil);
    }

    [Fact]
    public void Circuit_WithAnyHistory_NeverExceedsMaximumOpenTime() =>
        Gen.Select(Gen.Bool, Gen.Int[0, 1_000]).Array[0, 60].Sample(history =>
        {
            var (circuit, now) = (default(EndpointCircuit), Now);
            foreach (var (isDelivered, seconds) in history)
            {
                now += TimeSpan.FromSeconds(seconds);
                (var may, circuit) = circuit.Enter(now);
                if (may) circuit = circuit.WithResult(isDelivered, now);
                if (circuit.OpenUntil - now > EndpointCircuit.OpenMax || circuit.IsProbing) return false;
            }
            return true;
        });
}
