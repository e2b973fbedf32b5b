using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Jobs;

/// <summary>Lists a tenant's jobs, and cancels those that have not started.</summary>
public sealed partial class JobsPage
{
    private readonly CursorPages _pages = new();
    private Remote<JobList> _jobs = null!;

    private string Example => "curl --data-binary @photo.jpg "
        + (Session.IsOpen ? "" : "-H \"Authorization: Bearer $API_KEY\" ")
        + $"'{Session.PublicUrl}/v1/jobs?width=300&format=webp'";

    private Task<JobList> LoadAsync(CancellationToken token) =>
        Session.Edge.GetAsync<JobList>($"v1/jobs?limit=20{_pages.Query}", token);

    private async Task CancelAsync(JobRecord job)
    {
        if (!await ConfirmAsync("Cancel this job?", "The image will not be converted.", "Cancel job")) return;
        await ReportAsync(async () =>
        {
            var response = await Session.Edge.DeleteAsync($"v1/jobs/{job.Id}", Closing);
            return $"The job {response.Read<JobRecord>().Id} is canceled.";
        });
        await _jobs.ReloadAsync();
    }

    private sealed record JobList(IReadOnlyList<JobRecord> Jobs, string? Next);
}
