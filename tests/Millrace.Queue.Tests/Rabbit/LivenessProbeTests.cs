using Microsoft.Extensions.Time.Testing;
using Millrace.Queue.Rabbit.Links;

namespace Millrace.Queue.Tests.Rabbit;

public sealed class LivenessProbeTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly List<TaskCompletionSource> _requests = [];
    private readonly Task _hang;

    public LivenessProbeTests() =>
        _hang = LivenessProbe.WaitForHangAsync(Send, TimeSpan.FromSeconds(5), _time, CancellationToken.None);

    [Fact]
    public void Probe_WhenRequestIsUnansweredForTimeout_Completes()
    {
        Advance(4);
        Assert.False(_hang.IsCompleted);
        Advance(1);

        Assert.True(_hang.IsCompletedSuccessfully);
        Assert.Single(_requests);
    }

    [Fact]
    public void Probe_WhenEveryAnswerIsSlow_Continues()
    {
        for (var round = 0; round < 3; round++)
        {
            Advance(4);
            _requests[round].SetResult();
            Advance(1);
        }

        Assert.False(_hang.IsCompleted);
        Assert.Equal(4, _requests.Count);
    }

    [Fact]
    public void Probe_AfterPauseOfThisProcess_WaitsForAnswer()
    {
        _time.Advance(TimeSpan.FromMinutes(1));

        Assert.False(_hang.IsCompleted);
    }

    [Fact]
    public void Probe_WhenRequestFails_Throws()
    {
        _requests[0].SetException(new IOException("closed"));
        Advance(1);

        Assert.IsType<IOException>(_hang.Exception?.InnerException);
    }

    private Task Send()
    {
        _requests.Add(new TaskCompletionSource());
        return _requests[^1].Task;
    }

    private void Advance(int seconds)
    {
        for (var second = 0; second < seconds; second++) _time.Advance(TimeSpan.FromSeconds(1));
    }
}
