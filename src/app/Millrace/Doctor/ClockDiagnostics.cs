using System.Globalization;

namespace Millrace.Doctor;

/// <summary>
/// Holds this machine's clock against others': by the date that every answer over HTTP has, also one that refuses.
/// Object stores take no request whose time is off by minutes, and say nothing of clocks.
/// </summary>
/// <param name="time">The clock that is compared.</param>
internal sealed class ClockDiagnostics(TimeProvider time) : IDisposable
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Poor = TimeSpan.FromSeconds(3);

    // From here on Amazon's stores refuse what is signed.
    private static readonly TimeSpan Bad = TimeSpan.FromMinutes(5);

    private readonly HttpClient _client = new(new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false })
    {
        Timeout = TimeLimit,
    };

    /// <summary>Asks one.</summary>
    /// <returns>Null when it does not answer, or tells no time: other findings say so.</returns>
    public async Task<Finding?> RunAsync(string name, Uri address, CancellationToken cancellationToken)
    {
        try
        {
            using var answer = await _client.GetAsync(
                new Uri(address, "/"), HttpCompletionOption.ResponseHeadersRead, cancellationToken);
            return answer.Headers.Date is { } told ? Judge($"clock of {name}", told - time.GetUtcNow()) : null;
        }
        catch (Exception exception) when (exception is HttpRequestException
            || (exception is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            return null;
        }
    }

    /// <summary>How a clock is that is so far ahead of this one.</summary>
    public static Finding Judge(string part, TimeSpan ahead)
    {
        var off = ahead.Duration();
        var seen = string.Create(
            CultureInfo.InvariantCulture,
            $"this machine's clock is {off.TotalSeconds:0} s {(ahead > TimeSpan.Zero ? "behind" : "ahead of")} it");
        if (off <= Poor) return Finding.Well(part, "as this machine's");
        return off < Bad
            ? Finding.Poor(part, $"{seen}: have both follow a time server")
            : Finding.Bad(part, $"{seen}: stores refuse what is signed at another time. 'timedatectl' says whether "
                + "this machine follows a time server; 'timedatectl set-ntp true' has it do so");
    }

    public void Dispose() => _client.Dispose();
}
