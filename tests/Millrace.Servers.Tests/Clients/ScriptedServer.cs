using System.Net;
using Millrace.Client;

namespace Millrace.Servers.Tests.Clients;

/// <summary>Gives a client a fixed series of responses and exceptions, and records its requests and delays.</summary>
internal sealed class ScriptedServer(params object[] outcomes) : HttpMessageHandler
{
    public const string BaseUrl = "https://eu.example.com/base";

    public List<(HttpRequestMessage Message, byte[] Body)> Requests { get; } = [];

    public List<TimeSpan> Delays { get; } = [];

    public static HttpResponseMessage Respond(int status, string body = "<html>", params string[] headers)
    {
        var response = new HttpResponseMessage((HttpStatusCode)status) { Content = new StringContent(body) };
        foreach (var header in headers.Select(line => line.Split(": "))) response.Headers.Add(header[0], header[1]);
        return response;
    }

    public MillraceClient CreateClient(int maxRetries = 3) => new(
        new() { BaseUrl = new Uri(BaseUrl), ApiKey = "mr_key", MaxRetries = maxRetries }, new HttpClient(this),
        new InstantClock(Delays));

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        Requests.Add((request, request.Content is { } body ? await body.ReadAsByteArrayAsync(cancellationToken) : []));
        var outcome = outcomes[Requests.Count - 1];
        return outcome as HttpResponseMessage ?? throw (Exception)outcome;
    }

    private sealed class InstantClock(List<TimeSpan> delays) : TimeProvider
    {
        public override long GetTimestamp() => 0;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            delays.Add(dueTime);
            return base.CreateTimer(callback, state, TimeSpan.Zero, period);
        }
    }
}
