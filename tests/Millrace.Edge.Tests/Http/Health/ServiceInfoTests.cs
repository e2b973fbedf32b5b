using System.Text.Json;
using Microsoft.Extensions.Time.Testing;
using Millrace.Core.Availability;
using Millrace.Testing;

namespace Millrace.Edge.Tests.Http.Health;

public sealed class ServiceInfoTests
{
    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2026, 11, 30, 14, 47, 30, TimeSpan.Zero));

    [Fact]
    public void Serialize_AfterStartup_ReportsStartTimeWithoutAvailability()
    {
        var windows = ReadWindows(new ResponseCounters(_time), ServiceDefinition.Edge);

        Assert.Equal(["5m", "1h", "30d"], windows.Select(window => window.GetProperty("window").GetString()));
        Assert.All(windows, window =>
        {
            Assert.Equal("2026-11-30T14:47:30Z", window.GetProperty("since").GetString());
            Assert.False(window.GetProperty("whole").GetBoolean());
            Assert.False(window.TryGetProperty("availability", out _));
            Assert.False(window.TryGetProperty("clientAvailability", out _));
            Assert.False(window.TryGetProperty("budgetLeft", out _));
        }, throwIfEmpty: true);
    }

    [Fact]
    public void Serialize_WithResponses_ReportsEachWindow()
    {
        var answers = new ResponseCounters(_time);
        for (var answer = 0; answer < 1998; answer++)
        {
            answers.GetCounter(ServiceDefinition.Edge).Count(
                ResponseKind.Good);
        }
        answers.GetCounter(ServiceDefinition.Edge).Count(ResponseKind.Bad);
        _time.Advance(TimeSpan.FromMinutes(10));
        answers.GetCounter(ServiceDefinition.Edge).Count(ResponseKind.Good);
        answers.GetCounter(ServiceDefinition.Edge).Count(ResponseKind.Shed);

        var windows = ReadWindows(answers, ServiceDefinition.Edge);

        Assert.Equal((true, 1.0, 1.0), ReadValues(windows[0]));
        Assert.Equal((false, 0.9995, 0.5), ReadValues(windows[1]));
        Assert.Equal(1, windows[1].GetProperty("shed").GetInt64());
        Assert.Equal((false, 0.9995, 0.5), ReadValues(windows[2]));
    }

    [Theory]
    [InlineData(0, 1, 1)]
    [InlineData(3, 0.25, -749)]
    public void Serialize_CountsShedRequestsOnlyAgainstClientAvailability(int shed, double experienced, double budget)
    {
        var counters = new ResponseCounters(_time);
        var counter = counters.GetCounter(ServiceDefinition.Edge);
        counter.Count(ResponseKind.Good);
        counter.Count(ResponseKind.Unheard);
        for (var count = 0; count < shed; count++) counter.Count(ResponseKind.Shed);

        var recent = ReadWindows(counters, ServiceDefinition.Edge)[0];

        Assert.Equal((false, 1.0, 1.0), ReadValues(recent));
        Assert.Equal(experienced, recent.GetProperty("clientAvailability").GetDouble());
        Assert.Equal(budget, recent.GetProperty("clientBudgetLeft").GetDouble(), precision: 3);
    }

    [Fact]
    public void Serialize_WithOneFailureInMillions_DoesNotRoundUpToOne()
    {
        var windows = new ResponseWindows(_time.GetUtcNow());
        var answers = new ResponseCounters(_time);
        windows.Restore(new(_time.GetUtcNow(), [(_time.GetUtcNow(), new(99_999_999, 1, 0, 0))]));
        answers.GetCounter(ServiceDefinition.Edge).Restore(windows.GetHistory(_time.GetUtcNow()));

        var month = ReadWindows(answers, ServiceDefinition.Edge)[2];

        Assert.Equal((false, 0.999999, 0.99999), ReadValues(month));
    }

    [Fact]
    public void Serialize_WithoutObjective_OmitsBudget()
    {
        var answers = new ResponseCounters(_time);
        answers.GetCounter(ServiceDefinition.Worker).Count(ResponseKind.Good);

        var windows = ReadWindows(answers, ServiceDefinition.Worker);

        Assert.All(windows, window => Assert.False(window.TryGetProperty("budgetLeft", out _)), throwIfEmpty: true);
        Assert.All(windows, window => Assert.Equal(1.0, window.GetProperty("availability").GetDouble()));
    }

    [Fact]
    public void Serialize_AfterClockIsSetBack_KeepsCounting()
    {
        var time = new ShiftedTime(new FakeTimeProvider(new DateTimeOffset(2026, 11, 30, 14, 47, 30, TimeSpan.Zero)));
        var answers = new ResponseCounters(time);
        answers.GetCounter(ServiceDefinition.Edge).Count(ResponseKind.Good);
        time.Shift(TimeSpan.FromDays(-3));
        answers.GetCounter(ServiceDefinition.Edge).Count(ResponseKind.Good);

        Assert.All(
            ReadWindows(answers, ServiceDefinition.Edge),
            window => Assert.Equal(2, window.GetProperty("good").GetInt64()),
            throwIfEmpty: true);
    }

    private static (bool Whole, double Availability, double BudgetLeft) ReadValues(JsonElement window) => (
        window.GetProperty("whole").GetBoolean(), window.GetProperty("availability").GetDouble(),
        window.GetProperty("budgetLeft").GetDouble());

    private static List<JsonElement> ReadWindows(ResponseCounters answers, ServiceDefinition service) =>
        [.. JsonSerializer.SerializeToElement(ServiceInfo.Create(service, answers), ApiJson.Options)
            .GetProperty("availability").GetProperty("windows").EnumerateArray()];
}
