using System.Net;
using Millrace.Core.Jobs;
using Millrace.Core.Tickets;
using Millrace.Edge.Jobs.Cleanup;

namespace Millrace.Edge.Tests.Jobs;

/// <summary>Injects each kind of object store failure at each step of job acceptance.</summary>
public sealed class AcceptanceStepTests
{
    private const int StepsMax = 20;
    private static readonly (string, string) Key = ("Idempotency-Key", "\"k\"");

    [Theory]
    [InlineData(false, false, false)]
    [InlineData(false, true, false)]
    [InlineData(true, false, false)]
    [InlineData(true, true, false)]
    [InlineData(false, false, true)]
    [InlineData(false, true, true)]
    [InlineData(true, false, true)]
    [InlineData(true, true, true)]
    public async Task Post_WhenAnyStepFails_AcceptsOnlyCompleteJobs(bool happens, bool lasts, bool isKeyed)
    {
        var steps = 0;
        for (var step = 1; step <= StepsMax; step++)
        {
            var parts = new JobServerParts();
            await using var server = await JobServer.StartAsync(parts);
            parts.Store.Failure = new(step, happens, lasts);

            var response = await server.SubmitAsync(headers: isKeyed ? [Key] : []);
            var taken = parts.Store.Steps >= step;
            parts.Store.Heal();

            await CheckAsync(server, response, await TicketAsync(server), step);
            if (isKeyed) await CheckRetryAsync(server, response);
            await CheckSweptAsync(server);
            if (!taken) break;
            steps++;
        }
        Assert.InRange(steps, isKeyed ? 4 : 2, StepsMax - 1);
    }

    // An accepted job has a ticket, a record and a source image, and is not canceled. If a rejected job still has a
    // ticket, the worker must find a complete job, a canceled job or no job.
    private static async Task CheckAsync(JobServer server, HttpResponseMessage response, Ticket? ticket, int step)
    {
        var isAccepted = response.StatusCode == HttpStatusCode.Accepted;
        Assert.Equal(isAccepted ? HttpStatusCode.Accepted : HttpStatusCode.ServiceUnavailable, response.StatusCode);
        Assert.True(!isAccepted || ticket is not null, $"The job was accepted without a ticket at step {step}.");
        if (ticket is not null) await CheckAsync(server, isAccepted, ticket, step);
    }

    private static async Task CheckAsync(JobServer server, bool isAccepted, Ticket ticket, int step)
    {
        var record = await server.Objects.GetRecordAsync(ticket.Tenant, ticket.Id, Cancel);
        var claim = await server.ClaimAsync(ticket);
        var isWhole = record is not null && server.Store.Bytes(record.Source.Key) is not null;
        if (isAccepted) Assert.True(isWhole && claim.By == JobClaimant.Worker, $"Incomplete job, step {step}.");
        else Assert.True(record is null || isWhole || claim.By == JobClaimant.Caller, $"Partial job, step {step}.");
        var isOpen = server.Store.Bytes(JobKeys.OpenEntry(ticket.Tenant, ticket.Id)) is not null;
        Assert.True(isOpen || !isAccepted, $"The job would not survive a lost queue, step {step}.");
        if (isWhole && claim.By == JobClaimant.Worker) await server.EndAsync(ticket);
    }

    private static async Task CheckRetryAsync(JobServer server, HttpResponseMessage first)
    {
        server.Parts.Time.Shift(IdempotencyEntry.TakeOverAfter);
        var again = await server.SubmitAsync(headers: Key);
        Assert.True(again.IsSuccessStatusCode, await again.TextAsync());
        if (first.IsSuccessStatusCode) Assert.Equal(first.Headers.Location, again.Headers.Location);
        var jobs = server.Store.Keys.Count(key => key.EndsWith(".job", StringComparison.Ordinal));
        Assert.Equal(1, jobs);
        if (await TicketAsync(server) is { } ticket) await server.EndAsync(ticket);
        Assert.Equal("succeeded", await (await server.GetAsync(again.Headers.Location!.ToString())).StateAsync());
    }

    // Sweeps must finish any remaining job and delete its objects after they expire.
    private static async Task CheckSweptAsync(JobServer server)
    {
        var sweep = (JobSweep)server.App.Services.GetService(typeof(JobSweep))!;
        server.Parts.Time.Shift(TimeSpan.FromDays(2));
        await sweep.SweepAsync(Cancel);
        var keys = server.Keys;
        var records = keys.Where(key => key.EndsWith(".job", StringComparison.Ordinal)).ToList();
        Assert.All(records, key => Assert.Contains(key[..^"job".Length] + "outcome", keys));
        Assert.DoesNotContain(keys, key => key.EndsWith(".source", StringComparison.Ordinal)
            && !records.Contains(key[..^"source".Length] + "job"));
        server.Parts.Time.Shift(TimeSpan.FromDays(10));
        await sweep.SweepAsync(Cancel);
        Assert.Empty(server.Keys);
    }

    private static async Task<Ticket?> TicketAsync(JobServer server) =>
        server.Queue.IsEmpty ? null : await server.Queue.TakeAsync();
}
