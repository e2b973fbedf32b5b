using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Millrace.Hosting;
using Millrace.Hosting.Roles;
using Millrace.Jobs;

namespace Millrace.Admin;

/// <summary>A client for the management REST API. Error responses are printed with the server's own message.</summary>
internal sealed class AdminClient : IDisposable
{
    private const string Prefix = "/admin/v1/";
    private const int PageEntries = 1000;
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(30);
    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true };
    private readonly HttpClient _client;
    private readonly bool _json;

    public AdminClient(Uri address, string token, bool json)
    {
        _json = json;
        _client = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false })
        {
            BaseAddress = address,
            Timeout = TimeLimit,
        };
        _client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
    }

    /// <summary>Runs an action with this client and prints any error to stderr.</summary>
    /// <returns>An <see cref="ExitCode"/>.</returns>
    public async Task<int> GuardAsync(Func<AdminClient, Task<int>> act)
    {
        try
        {
            return await act(this);
        }
        catch (RequestRejectedException exception)
        {
            Console.Error.WriteLine("millrace: " + exception.Message);
            return ExitCode.Failed;
        }
        catch (HttpRequestException exception)
        {
            return RoleHost.Fail($"The request to the management API at {_client.BaseAddress} failed: "
                + $"{exception.Message}");
        }
        catch (TaskCanceledException)
        {
            return RoleHost.Fail($"The management API did not respond within {TimeLimit.TotalSeconds:0} s.");
        }
    }

    /// <summary>Fetches and prints a single resource.</summary>
    public async Task<int> ShowAsync(string path, CancellationToken cancellationToken) =>
        Print((await SendAsync(HttpMethod.Get, path, null, null, cancellationToken)).Thing);

    /// <summary>Fetches all pages of a list, up to the limit, and prints the items.</summary>
    public async Task<int> ListAsync(
        string path, IReadOnlyList<string> columns, int limit, CancellationToken cancellationToken)
    {
        var all = new JsonArray();
        string? next = null;
        do
        {
            var after = next is null ? "" : "&after=" + Uri.EscapeDataString(next);
            var size = Math.Min(PageEntries, limit - all.Count);
            var mark = path.Contains('?', StringComparison.Ordinal) ? '&' : '?';
            var (page, _) = await SendAsync(
                HttpMethod.Get, FormattableString.Invariant($"{path}{mark}limit={size}{after}"), null, null,
                cancellationToken);
            foreach (var item in page!["items"]!.AsArray()) all.Add(item!.DeepClone());
            next = page["next"]?.GetValue<string>();
        }
        while (next is not null && all.Count < limit);
        if (_json) return Print(all);
        AdminTable.Write(all, columns);
        if (next is not null) Console.Error.WriteLine("millrace: The list is truncated. Increase --limit to see more.");
        return ExitCode.Done;
    }

    /// <summary>Sends a POST request and prints the response.</summary>
    public async Task<int> PostAsync(string path, JsonNode? body, CancellationToken cancellationToken) =>
        Print((await SendAsync(HttpMethod.Post, path, body, null, cancellationToken)).Thing);

    /// <summary>Deletes a resource and, unless JSON output is selected, prints <paramref name="done"/>.</summary>
    public async Task<int> DeleteAsync(string path, string done, CancellationToken cancellationToken)
    {
        await SendAsync(HttpMethod.Delete, path, null, null, cancellationToken);
        if (!_json) Console.Out.WriteLine(done);
        return ExitCode.Done;
    }

    /// <summary>
    /// Creates or replaces a resource. The request is conditional, so a concurrent change is not overwritten.
    /// </summary>
    /// <param name="change">
    /// Computes the new value from the current value, which is null if the resource does not exist.
    /// </param>
    public async Task<int> PutAsync(
        string path, Func<JsonNode?, JsonNode> change, CancellationToken cancellationToken)
    {
        var (thing, tag) = await SendAsync(HttpMethod.Get, path, null, null, cancellationToken, mayLack: true);
        return Print((await SendAsync(HttpMethod.Put, path, change(thing), tag, cancellationToken)).Thing);
    }

    public void Dispose() => _client.Dispose();

    private async Task<(JsonNode? Thing, string? Tag)> SendAsync(
        HttpMethod method, string path, JsonNode? body, string? match, CancellationToken cancellationToken,
        bool mayLack = false)
    {
        using var request = new HttpRequestMessage(method, Prefix + path);
        if (body is not null)
            request.Content = new StringContent(body.ToJsonString(), Encoding.UTF8, "application/json");
        if (match is not null) request.Headers.TryAddWithoutValidation("If-Match", match);
        using var answer = await _client.SendAsync(request, cancellationToken);
        if (mayLack && answer.StatusCode == HttpStatusCode.NotFound) return (null, null);
        var text = await answer.Content.ReadAsStringAsync(cancellationToken);
        if (!answer.IsSuccessStatusCode) throw new RequestRejectedException(GetErrorMessage(answer, text));
        return (text.Length == 0 ? null : JsonNode.Parse(text), answer.Headers.ETag?.ToString());
    }

    private static string GetErrorMessage(HttpResponseMessage answer, string text)
    {
        try
        {
            using var problem = JsonDocument.Parse(text);
            return RequestRejectedException.FormatProblem(problem.RootElement);
        }
        catch (JsonException)
        {
            return $"The server returned {(int)answer.StatusCode} {answer.ReasonPhrase}. "
                + "Check that the URL points to the management API.";
        }
    }

    private int Print(JsonNode? thing)
    {
        if (thing is null) return ExitCode.Done;
        if (_json) Console.Out.WriteLine(thing.ToJsonString(Indented));
        else AdminTable.Write(thing);
        return ExitCode.Done;
    }
}
