using System.Globalization;
using System.Text.Json;
using Millrace.Connections;
using Millrace.Core.Http;
using Millrace.Core.Identity;

namespace Millrace.Doctor;

/// <summary>Checks the role, readiness and clock that running Millrace processes report over HTTP.</summary>
internal sealed class MemberDiagnostics : IDisposable
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan WarningSkew = TimeSpan.FromSeconds(3);
    private const string StoreMismatchAdvice =
        "those workers cannot process durable jobs. Their logs name the setting (event 4140). "
        + "Use the same Storage settings for all processes";

    private readonly HttpClient _client = new(HttpHandlers.CreateInternal(CommandTls.Configure))
    {
        Timeout = TimeLimit,
    };

    private readonly TimeProvider _time;

    public MemberDiagnostics(TimeProvider time) => _time = time;

    /// <summary>Checks the process at the given URL.</summary>
    public async Task<Finding> RunAsync(Uri address, CancellationToken cancellationToken)
    {
        var part = $"member {address.Authority}";
        try
        {
            using var ready = await _client.GetAsync(new Uri(address, "/health/ready"), cancellationToken);
            var reason = (await ready.Content.ReadAsStringAsync(cancellationToken)).Trim();
            var service = JsonElement.Parse(
                await _client.GetStringAsync(new Uri(address, "/v1/service"), cancellationToken));
            var seen = $"{service.GetProperty("role")} {service.GetProperty("version")}";
            if (!ready.IsSuccessStatusCode) return Finding.Error(part, $"{seen} is not ready: {reason}");
            if (GetError(service) is { } error) return Finding.Error(part, $"{seen} {error}");
            if (ready.Headers.Date is { } remoteTime
                && ClockDiagnostics.Evaluate(part, remoteTime - _time.GetUtcNow()) is { Grade: Grade.Bad } off)
            {
                return off;
            }
            if (CertificateDiagnostics.CheckMember(part, service, _time.GetUtcNow()) is { } expiry) return expiry;
            return (GetClockWarning(ready.Headers.Date) ?? GetIdentityWarning(service)
                ?? GetStoreWarning(service)) is { } poor
                ? Finding.Warning(part, $"{seen} is ready; {poor}")
                : Finding.Ok(part, $"{seen} is ready");
        }
        catch (Exception exception) when (exception is HttpRequestException or JsonException or KeyNotFoundException
            or InvalidOperationException || IsTimeout(exception, cancellationToken))
        {
            var cause = CommandTls.Explain(exception, address);
            return Finding.Error(part, $"No valid response from a Millrace process: {cause}");
        }
    }

    /// <summary>Checks that a process's tenant data is consistent with the management feed.</summary>
    /// <returns>
    /// An empty list if the data is consistent, or if the process or management does not respond, which other checks
    /// report.
    /// </returns>
    public async Task<IReadOnlyList<Finding>> CheckFeedRevisionAsync(
        Uri address, IIdentityFeed feed, CancellationToken cancellationToken)
    {
        try
        {
            using var service = JsonDocument.Parse(
                await _client.GetStringAsync(new Uri(address, "/v1/service"), cancellationToken));
            if (!service.RootElement.TryGetProperty("identity", out var identity)) return [];
            var known = identity.GetProperty("revision").GetInt64();
            var head = (await feed.GetDigestAsync(new("doctor", IdentityRole.Sender), cancellationToken)).Revision;
            // If the process has a higher revision than the management service, its data came from a different database
            // state, for example from before a backup was restored.
            return known <= head ? [] : [Finding.Error($"member {address.Authority}", string.Create(
                CultureInfo.InvariantCulture,
                $"The process is out of sync with management: its tenants and keys are at revision {known}, but "
                + $"management is at revision {head}. See the process's log for details"))];
        }
        catch (Exception exception) when (exception is HttpRequestException or JsonException or KeyNotFoundException
            or InvalidOperationException or IdentityFeedException || IsTimeout(exception, cancellationToken))
        {
            return [];
        }
    }

    public void Dispose() => _client.Dispose();

    private string? GetClockWarning(DateTimeOffset? remoteTime)
    {
        if (remoteTime is not { } theirs) return null;
        var off = (theirs - _time.GetUtcNow()).Duration();
        return off > WarningSkew
            ? string.Create(CultureInfo.InvariantCulture, $"its clock is off by {off.TotalSeconds:0} s")
            : null;
    }

    private static string? GetError(JsonElement service)
    {
        if (service.TryGetProperty("rejectedBy", out var peers))
        {
            return $"is now rejected by: {string.Join(", ", peers.EnumerateArray())}. It would not become ready after "
                + "a restart. See its log, and correct its credentials";
        }
        if (service.TryGetProperty("sealingBlocked", out _))
            return "could not seal usage in its last run, so no month can be billed. Run 'millrace bill status'";
        if (service.TryGetProperty("cellsDiffer", out _))
            return "has another Queue:Rabbit:Cells than the process that its event 4142 names, so work can be stranded";
        return GetWorkerStoresState(service) == "differs"
            ? $"has workers with a different or missing object store: {StoreMismatchAdvice}"
            : null;
    }

    private static string? GetWorkerStoresState(JsonElement service) =>
        service.TryGetProperty("workerStores", out var stores) ? stores.GetString() : null;

    private static string? GetStoreWarning(JsonElement service) => GetWorkerStoresState(service) == "unverified"
        ? "a worker has not reported its object store yet. Check that it uses the same store as the edge"
        : null;

    private static string? GetIdentityWarning(JsonElement service)
    {
        if (!service.TryGetProperty("identity", out var identity)) return null;
        var state = identity.GetProperty("state").GetString();
        return state == "fresh" ? null : $"its tenant data is {state}. Check that the management service is reachable";
    }

    private static bool IsTimeout(Exception exception, CancellationToken cancellationToken) =>
        exception is OperationCanceledException && !cancellationToken.IsCancellationRequested;
}
