using System.Collections.Concurrent;
using Millrace.Bench.SideBySide;
using Millrace.Engines;
using Millrace.Harness.Load;

namespace Millrace.Bench.Crashes;

/// <summary>The result of one request.</summary>
/// <param name="Photo">Name of the photo.</param>
/// <param name="Sent">Timestamp taken before the request was sent.</param>
/// <param name="Answered">Timestamp taken after the response was read.</param>
internal sealed record TimedResponse(string Photo, long Sent, long Answered, bool Failed);

/// <summary>The measurements of one drill run.</summary>
/// <param name="Own">Extra latency of each image whose kernel was killed, in milliseconds.</param>
/// <param name="Next">Extra latency of the image sent right after each kill, in milliseconds.</param>
/// <param name="Noise">Latency above the median when no kernel is killed, in milliseconds.</param>
/// <param name="Answers">Total number of responses.</param>
/// <param name="Failed">Number of failed requests.</param>
internal sealed record DrillResult(
    IReadOnlyList<double> Own, IReadOnlyList<double> Next, IReadOnlyList<double> Noise, int Answers, int Failed);

/// <summary>
/// Kills the kernels of one server under steady load. Every request uses a unique image, because an image that has a
/// strike would be sent to a quarantine kernel.
/// </summary>
internal sealed class KernelCrashDrill(
    RunningServer server, IReadOnlyList<Photo> photos, int concurrency, TimeProvider time)
{
    /// <summary>
    /// Maximum number of kills per server. After more crashes, the tenant's images run in quarantine kernels, so
    /// further kills need a new server.
    /// </summary>
    public const int DeathsMax = 5;

    private const int Seed = 20261123;
    private const int UsualPasses = 8;
    private static readonly TimeSpan SettleInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan SettleTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PauseMax = TimeSpan.FromMilliseconds(200);

    private readonly Random _random = new(Seed);
    private readonly ConcurrentQueue<TimedResponse> _answers = new();
    private int _killed;
    private long _images;

    /// <summary>Kills the given number of kernels, which must not exceed <see cref="DeathsMax"/>.</summary>
    public async Task<DrillResult> RunAsync(int deaths, CancellationToken cancellationToken)
    {
        using var load = new LoadGenerator(time);
        await LoadAsync(load, photos.Count * UsualPasses, cancellationToken);
        _answers.Clear();
        await LoadAsync(load, photos.Count * UsualPasses, cancellationToken);
        var usual = _answers.GroupBy(answer => answer.Photo)
            .ToDictionary(group => group.Key, group => Statistics.Median(group.Select(Milliseconds)));
        var noise = _answers.Select(answer => Math.Max(0, Milliseconds(answer) - usual[answer.Photo])).ToList();
        _answers.Clear();

        using var enough = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var loading = LoadAsync(load, int.MaxValue, enough.Token);
        var kills = new List<(long At, TimedResponse Next)>();
        while (kills.Count < deaths && !loading.IsCompleted)
        {
            var kill = await KillBusyAsync(await WaitForFullPoolAsync(cancellationToken), cancellationToken);
            kills.Add((kill, await SendAsync(load, photos[_random.Next(photos.Count)])));
        }
        await WaitForFullPoolAsync(cancellationToken);
        await enough.CancelAsync();
        await loading;
        return new DrillResult(
            [.. kills.Select(kill => GetOwnDelay(kill.At, usual))],
            [.. kills.Select(kill => GetExtraLatency(kill.At, kill.Next, usual))],
            noise, _answers.Count + kills.Count,
            _answers.Concat(kills.Select(kill => kill.Next)).Count(answer => answer.Failed));
    }

    /// <summary>
    /// Returns the largest delay among the requests in flight at the kill. Only that request was affected.
    /// </summary>
    private double GetOwnDelay(long kill, Dictionary<string, double> usual) => _answers
        .Where(answer => answer.Sent < kill && kill < answer.Answered)
        .Select(answer => GetExtraLatency(kill, answer, usual))
        .Append(0)
        .Max();

    private double GetExtraLatency(long kill, TimedResponse answer, Dictionary<string, double> usual) =>
        Math.Max(0, time.GetElapsedTime(kill, answer.Answered).TotalMilliseconds - usual[answer.Photo]);

    private double Milliseconds(TimedResponse answer) =>
        time.GetElapsedTime(answer.Sent, answer.Answered).TotalMilliseconds;

    private Task LoadAsync(LoadGenerator load, int requests, CancellationToken stop) =>
        new ClosedLoop(concurrency, time).RunAsync(
            requests, async index => _answers.Enqueue(await SendAsync(load, photos[index % photos.Count])), stop);

    // The request is never canceled, so that the benchmark does not cause failures itself.
    private async Task<TimedResponse> SendAsync(LoadGenerator load, Photo photo)
    {
        // Decoders ignore bytes after the end of a JPEG, but the bytes give the image a different hash.
        byte[] bytes = [.. photo.Bytes, .. BitConverter.GetBytes(Interlocked.Increment(ref _images))];
        var sent = time.GetTimestamp();
        try
        {
            await load.SendAsync(server.Address, photo with { Bytes = bytes }, CancellationToken.None);
            return new TimedResponse(photo.Name, sent, time.GetTimestamp(), Failed: false);
        }
        catch (HttpRequestException)
        {
            return new TimedResponse(photo.Name, sent, time.GetTimestamp(), Failed: true);
        }
    }

    /// <summary>Waits until the killed kernel is gone and all kernels are warm: one per client, and a spare.</summary>
    private async Task<IReadOnlyList<int>> WaitForFullPoolAsync(CancellationToken cancellationToken)
    {
        var needed = concurrency + 1;
        var start = time.GetTimestamp();
        while (time.GetElapsedTime(start) < SettleTimeout)
        {
            var kernels = ProcessStats.Tree(server.ProcessId).Skip(1).ToList();
            if (kernels.Count >= needed && kernels.All(kernel => kernel.Id != _killed && kernel.IsSandboxed()))
                return [.. kernels.Select(kernel => kernel.Id)];
            await Task.Delay(SettleInterval, time, cancellationToken);
        }
        throw new TimeoutException($"The pool did not return to {needed} warm kernels within {SettleTimeout}.");
    }

    /// <summary>Waits for a random time and then kills the first busy kernel.</summary>
    /// <returns>The timestamp taken right after the kill.</returns>
    private async Task<long> KillBusyAsync(IReadOnlyList<int> kernels, CancellationToken cancellationToken)
    {
        await Task.Delay(PauseMax * _random.NextDouble(), time, cancellationToken);
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            _killed = kernels.FirstOrDefault(IsWorking);
            if (_killed != 0 && Signals.TrySend(_killed, Signals.Kill)) return time.GetTimestamp();
            await Task.Yield();
        }
    }

    private static bool IsWorking(int kernel) => ProcessStats.Read(kernel) is { State: 'R' };
}
