using System.Net;
using System.Text.RegularExpressions;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Membership;

/// <summary>A running edge, worker or webhook sender.</summary>
internal sealed partial class Member(MillraceProcess process) : IAsyncDisposable
{
    private readonly HttpClient _client = new() { Timeout = Wait.DefaultTimeout };

    public string Url => process.Url;

    public string InternalUrl => process.Urls[1];

    /// <summary>Runs the check that load balancers and rollouts use.</summary>
    public async Task<bool> IsReadyAsync()
    {
        using var response = await _client.GetAsync(Url + "/health/ready?scope=local", Cancel);
        return response.IsSuccessStatusCode;
    }

    /// <summary>Returns the body of that check's response.</summary>
    public async Task<string> GetReadinessAsync()
    {
        using var response = await _client.GetAsync(Url + "/health/ready?scope=local", Cancel);
        return await response.Content.ReadAsStringAsync(Cancel);
    }

    /// <summary>Returns the <c>by</c> labels for which <c>millrace_process_rejected</c> is 1.</summary>
    public async Task<IReadOnlyList<string>> GetRejectingPeersAsync()
    {
        var metrics = await _client.GetStringAsync(Url + "/metrics", Cancel);
        return [.. Rejection().Matches(metrics).Select(match => match.Groups[1].Value)];
    }

    public Task WaitUntilReadyAsync() => Wait.UntilAsync(IsReadyAsync, "the process is ready");

    public Task WaitUntilRejectedAsync(string peer) =>
        Wait.UntilAsync(async () => (await GetRejectingPeersAsync()).Contains(peer), $"the {peer} rejects the process");

    public async Task AssertRejectedAndNotReadyAsync(string peer)
    {
        await WaitUntilRejectedAsync(peer);
        Assert.False(await IsReadyAsync());
    }

    public async Task<HttpStatusCode> ListOriginalsAsync()
    {
        using var response = await _client.GetAsync(Url + "/v1/originals", Cancel);
        return response.StatusCode;
    }

    public Task<string> GetServiceInfoAsync() => _client.GetStringAsync(Url + "/v1/service", Cancel);

    public async Task<int> RunDoctorAsync() => (await MillraceProcess.RunAsync(["doctor", "--members", Url])).ExitCode;

    public ValueTask DisposeAsync()
    {
        _client.Dispose();
        return process.DisposeAsync();
    }

    [GeneratedRegex(@"^millrace_process_rejected\{.*by=""(\w+)""\} 1\b", RegexOptions.Multiline)]
    private static partial Regex Rejection();
}
