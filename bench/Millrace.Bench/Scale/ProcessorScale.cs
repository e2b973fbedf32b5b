using Millrace.Bench.SideBySide;

namespace Millrace.Bench.Scale;

/// <summary>Compares the service pinned to one processor with the service pinned to two.</summary>
internal static class ProcessorScale
{
    private const int Passes = 10;

    public static async Task RunAsync(ScaleRun run, CancellationToken cancellationToken)
    {
        await using var one = await RunningServer.MillraceAsync(run.Paths, ScaleRun.Query, cancellationToken, "0");
        await using var two = await RunningServer.MillraceAsync(run.Paths, ScaleRun.Query, cancellationToken, "0,1");
        MeasuredServer[] contestants = [new(one, "1"), new(two, "2")];
        using var load = new LoadGenerator(TimeProvider.System);
        var photos = Photo.Jpegs(run.Paths);
        foreach (var contestant in contestants)
            await contestant.WarmUpAsync(load, photos, ScaleRun.Concurrency, cancellationToken);
        for (var round = 0; round < run.Rounds; round++)
        {
            foreach (var contestant in contestants)
                await contestant.RunAsync(load, photos, Passes, ScaleRun.Concurrency, cancellationToken);
        }
        var table = new Table("processors", "requests/s", "CPU ms/request", "vs. first row");
        foreach (var contestant in contestants)
        {
            table.Add(
                contestant.Name, Statistics.Median(contestant.PerSecond), Statistics.Median(contestant.Cpu),
                Statistics.Ratio(contestant.Cpu, contestants[0].Cpu));
        }
        table.Print();
    }
}
