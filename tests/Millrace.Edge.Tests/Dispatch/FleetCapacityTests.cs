using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Millrace.Core.Identity;
using Millrace.Core.Tickets;
using Millrace.Core.WorkerProtocol;
using Millrace.Edge.Admission;
using Millrace.Edge.Dispatch;

namespace Millrace.Edge.Tests.Dispatch;

public sealed class FleetCapacityTests
{
    private static readonly TimeSpan Settled = TimeSpan.FromSeconds(3);
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void Kernels_AreUnknownUntilWorkersHadTimeToConnect()
    {
        var fleet = new Fleet(_time);
        _time.Advance(Settled);
        Assert.Null(fleet.SettledKernels);

        var first = Join(fleet, 1, 100);
        Assert.Null(fleet.SettledKernels);
        _time.Advance(Settled);
        Join(fleet, 2, 20);
        Join(fleet, 2, 30);
        Assert.Equal(130, fleet.SettledKernels);

        fleet.Leave(first);
        Assert.Equal(30, fleet.SettledKernels);
    }

    [Fact]
    public async Task Admission_WithDefaultSettings_FollowsTheWorkers()
    {
        await using var server = await StartAsync();
        var fleet = server.App.Services.GetRequiredService<Fleet>();
        var gate = server.App.Services.GetRequiredService<AdmissionGate>();
        Join(fleet, 1, 10);
        _time.Advance(Settled);
        Assert.Equal(256, CountAdmitted(gate));

        var second = Join(fleet, 2, 90);
        _time.Advance(Settled);
        Assert.Equal(1_100, CountAdmitted(gate));

        fleet.Leave(second);
        _time.Advance(Settled);
        Assert.Equal(256, CountAdmitted(gate));
    }

    [Fact]
    public async Task ImageUrls_UseAShareOfTheDerivedLimit()
    {
        await using var server = await StartAsync();
        var fleet = server.App.Services.GetRequiredService<Fleet>();
        var queue = server.App.Services.GetRequiredService<AdmissionQueue>();
        Join(fleet, 1, 100);
        _time.Advance(Settled);

        var turns = Enumerable.Range(0, 400)
            .Select(_ => queue.EnterAsync(
                Caller(), Lane.Interactive, TimeSpan.FromSeconds(30), TestContext.Current.CancellationToken))
            .ToList();

        Assert.Equal(275, turns.Count(turn => turn.IsCompleted));
        foreach (var turn in turns) (await turn).Value!.Dispose();
    }

    private static Caller Caller() => new("tenant", null, KeyScopes.Convert, null, null);

    private static Membership Join(Fleet fleet, int number, int kernels) =>
        fleet.Join(new WorkerIdentity("w", new Guid(number, 0, 0, new byte[8]), "build", kernels), () => { });

    private static int CountAdmitted(AdmissionGate gate)
    {
        var permits = new List<AdmissionPermit>();
        while (gate.Enter(Caller(), Lane.Interactive, 1, TimeSpan.FromSeconds(30)).Value is { } permit)
            permits.Add(permit);
        permits.ForEach(permit => permit.Dispose());
        return permits.Count;
    }

    private Task<DispatchServer> StartAsync() =>
        DispatchServer.StartAsync(services => services.AddSingleton<TimeProvider>(_time));
}
