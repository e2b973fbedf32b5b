using System.Globalization;
using System.Text.Json;
using Millrace.Core.Identity;

namespace Millrace.Doctor;

/// <summary>
/// Looks at running members by what they say of themselves: what they are, whether they are ready, their clock.
/// </summary>
internal sealed class MemberDiagnostics : IDisposable
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ClockPoor = TimeSpan.FromSeconds(3);
    private const string Differs = "durable jobs wait there for nobody. Its log names them (event 3046); give all "
        + "members the same settings under Storage";

    private readonly HttpClient _client = new(new SocketsHttpHandler { UseProxy = false, UseCookies = false })
    {
        Timeout = TimeLimit,
    };

    private readonly TimeProvider _time;

    /// <summary>Dials nobody yet.</summary>
    public MemberDiagnostics(TimeProvider time) => _time = time;

    /// <summary>Asks a member.</summary>
    /// <param name="address">Where it answers.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public async Task<Finding> RunAsync(Uri address, CancellationToken cancellationToken)
    {
        var part = $"member {address.Authority}";
        try
        {
            using var ready = await _client.GetAsync(new Uri(address, "/health/ready"), cancellationToken);
            var reason = (await ready.Content.ReadAsStringAsync(cancellationToken)).Trim();
            var service = JsonDocument.Parse(
                await _client.GetStringAsync(new Uri(address, "/v1/service"), cancellationToken)).RootElement;
            var seen = $"{service.GetProperty("role")} {service.GetProperty("version")}";
            if (!ready.IsSuccessStatusCode) return Finding.Bad(part, $"{seen} is not ready: {reason}");
            if (StoresOf(service) == "differs")
                return Finding.Bad(part, $"{seen} has workers with another object store, or none: {Differs}");
            if (ready.Headers.Date is { } told
                && ClockDiagnostics.Judge(part, told - _time.GetUtcNow()) is { Grade: Grade.Bad } off)
            {
                return off;
            }
            return (Clock(ready.Headers.Date) ?? Identity(service) ?? Unverified(service)) is { } poor
                ? Finding.Poor(part, $"{seen} is ready; {poor}")
                : Finding.Well(part, $"{seen} is ready");
        }
        catch (Exception exception) when (exception is HttpRequestException or JsonException or KeyNotFoundException
            or InvalidOperationException || IsLate(exception, cancellationToken))
        {
            return Finding.Bad(part, $"It does not answer as a member: {exception.Message}");
        }
    }

    /// <summary>Whether a member follows management, as far as it tells what it knows.</summary>
    /// <param name="address">Where it answers.</param>
    /// <param name="feed">Management's.</param>
    /// <param name="cancellationToken">Ends it.</param>
    /// <returns>Nothing when it does, or when one of the two does not answer, which other findings tell.</returns>
    public async Task<IReadOnlyList<Finding>> FollowingAsync(
        Uri address, IIdentityFeed feed, CancellationToken cancellationToken)
    {
        try
        {
            using var service = JsonDocument.Parse(
                await _client.GetStringAsync(new Uri(address, "/v1/service"), cancellationToken));
            if (!service.RootElement.TryGetProperty("identity", out var identity)) return [];
            var known = identity.GetProperty("revision").GetInt64();
            var head = (await feed.DigestAsync(new("doctor", IdentityRole.Sender), cancellationToken)).Revision;
            // Who knows more than management has followed another history of it, and still does.
            return known <= head ? [] : [Finding.Bad($"member {address.Authority}", string.Create(
                CultureInfo.InvariantCulture,
                $"It does not follow management: it knows tenants and keys as of revision {known}, and management is "
                + $"at {head}. Its log says why"))];
        }
        catch (Exception exception) when (exception is HttpRequestException or JsonException or KeyNotFoundException
            or InvalidOperationException or IdentityFeedException || IsLate(exception, cancellationToken))
        {
            return [];
        }
    }

    public void Dispose() => _client.Dispose();

    private string? Clock(DateTimeOffset? told)
    {
        if (told is not { } theirs) return null;
        var off = (theirs - _time.GetUtcNow()).Duration();
        return off > ClockPoor
            ? string.Create(CultureInfo.InvariantCulture, $"its clock is {off.TotalSeconds:0} s off this one")
            : null;
    }

    private static string? StoresOf(JsonElement service) =>
        service.TryGetProperty("workerStores", out var stores) ? stores.GetString() : null;

    private static string? Unverified(JsonElement service) => StoresOf(service) == "unverified"
        ? "a worker has not said yet which object store it has: see that it is the edge's"
        : null;

    private static string? Identity(JsonElement service)
    {
        if (!service.TryGetProperty("identity", out var identity)) return null;
        var state = identity.GetProperty("state").GetString();
        return state == "fresh" ? null : $"what it knows of tenants is {state}: is management there?";
    }

    private static bool IsLate(Exception exception, CancellationToken cancellationToken) =>
        exception is OperationCanceledException && !cancellationToken.IsCancellationRequested;
}
