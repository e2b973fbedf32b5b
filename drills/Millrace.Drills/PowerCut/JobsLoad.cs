using System.Runtime.CompilerServices;
using Millrace.Client;

namespace Millrace.Drills.PowerCut;

/// <summary>Submits jobs, and reads the results of some. Every accepted job must succeed with one result.</summary>
internal sealed class JobsLoad(PowerCutServer server, Random random) : IPowerCutLoad
{
    private static readonly JobRequest Request = new(new ImageTransform { Format = "webp" });
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan FinishTimeout = TimeSpan.FromMinutes(5);

    // The value is the time at which the job finished, once a response has reported it.
    private readonly Dictionary<Guid, DateTimeOffset?> _accepted = [];

    public string Name => "jobs";

    private JobsClient Jobs => server.Client.Jobs;

    public async Task StepAsync(CancellationToken cancellationToken)
    {
        await Task.Delay(Pause, TimeProvider.System, cancellationToken);
        using var image = new MemoryStream(DrillImages.Create(random));
        var job = await Jobs.SubmitAsync(image, Request, cancellationToken);
        _accepted[job.Id] = null;
        if (random.Next(2) == 0) _accepted[job.Id] = (await Jobs.WaitAsync(job.Id, cancellationToken)).FinishedAt;
    }

    public async IAsyncEnumerable<string> FindLossesAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var (id, finishedAt) in _accepted)
        {
            var job = await Jobs.WaitAsync(id, cancellationToken)
                .WaitAsync(FinishTimeout, TimeProvider.System, cancellationToken);
            if (finishedAt is not null && job.FinishedAt != finishedAt) yield return $"Job {id} has a second outcome.";

            // The client verifies the result's hash.
            if (job.State == "succeeded") await Jobs.DownloadAsync(job, cancellationToken: cancellationToken);
            else yield return $"Job {id} has the state '{job.State}'.";
        }
    }
}
