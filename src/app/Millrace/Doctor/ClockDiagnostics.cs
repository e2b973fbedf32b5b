using System.Globalization;
using Millrace.Core.Http;

namespace Millrace.Doctor;

/// <summary>
/// Compares the local clock with a server's clock by using the HTTP Date header, which is present even in error
/// responses. Object stores reject requests when the clock is off by several minutes, and their error messages often do
/// not name the cause.
/// </summary>
internal sealed class ClockDiagnostics(TimeProvider time) : IDisposable
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan WarningSkew = TimeSpan.FromSeconds(3);

    // Amazon's services reject signed requests at this clock skew or more.
    private static readonly TimeSpan ErrorSkew = TimeSpan.FromMinutes(5);

    private readonly HttpClient _client = new(HttpHandlers.CreateExternal())
    {
        Timeout = TimeLimit,
    };

    /// <summary>Measures the clock skew against one server.</summary>
    /// <returns>Null if the server does not respond, which other checks report, or sends no Date header.</returns>
    public async Task<Finding?> RunAsync(string name, Uri address, CancellationToken cancellationToken)
    {
        try
        {
            using var answer = await _client.GetAsync(
                new Uri(address, "/"), HttpCompletionOption.ResponseHeadersRead, cancellationToken);
            return answer.Headers.Date is { } date ? Evaluate($"clock of {name}", date - time.GetUtcNow()) : null;
        }
        catch (Exception exception) when (exception is HttpRequestException
            || (exception is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            return null;
        }
    }

    /// <summary>Classifies a clock skew as acceptable, a warning or an error.</summary>
    /// <param name="ahead">How far the remote clock is ahead of the local clock.</param>
    public static Finding Evaluate(string part, TimeSpan ahead)
    {
        var off = ahead.Duration();
        var seen = string.Create(
            CultureInfo.InvariantCulture,
            $"the local clock is {off.TotalSeconds:0} s {(ahead > TimeSpan.Zero ? "behind" : "ahead of")} the server");
        if (off <= WarningSkew) return Finding.Ok(part, "in sync with the local clock");
        return off < ErrorSkew
            ? Finding.Warning(part, $"{seen}. Synchronize both clocks with NTP")
            : Finding.Error(part, $"{seen}. Object stores reject signed requests with this much clock skew. Check time "
                + "synchronization with 'timedatectl', and enable it with 'timedatectl set-ntp true'");
    }

    public void Dispose() => _client.Dispose();
}
