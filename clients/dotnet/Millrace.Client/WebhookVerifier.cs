using System.Buffers.Text;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace Millrace.Client;

/// <summary>Verifies webhook messages, which follow the Standard Webhooks specification. Thread-safe.</summary>
public sealed class WebhookVerifier
{
    private const string SecretPrefix = "whsec_";
    private const int ToleranceSeconds = 300;
    private readonly byte[] _key;
    private readonly TimeProvider _time;

    /// <summary>Creates a verifier.</summary>
    /// <param name="secret">The endpoint's secret, which starts with <c>whsec_</c>.</param>
    /// <param name="timeProvider">The clock that timestamps are compared with, or null for the system clock.</param>
    public WebhookVerifier(string secret, TimeProvider? timeProvider = null)
    {
        ArgumentNullException.ThrowIfNull(secret);
        _key = secret.StartsWith(SecretPrefix, StringComparison.Ordinal)
            && Base64.IsValid(secret.AsSpan(SecretPrefix.Length), out var length) && length > 0
            ? Convert.FromBase64String(secret[SecretPrefix.Length..])
            : throw new ArgumentException("The webhook secret must be whsec_ followed by Base64.", nameof(secret));
        _time = timeProvider ?? TimeProvider.System;
    }

    /// <summary>Checks that a message has a valid signature and was sent within five minutes of now.</summary>
    /// <param name="getHeader">Returns a request header by name, as in <c>name => request.Headers[name]</c>.</param>
    /// <param name="body">The raw request body.</param>
    /// <param name="message">The message, if it is valid.</param>
    public bool TryVerify(
        Func<string, string?> getHeader, ReadOnlySpan<byte> body, [NotNullWhen(true)] out WebhookEvent? message)
    {
        message = null;
        var (id, timestamp) = (getHeader("webhook-id"), getHeader("webhook-timestamp"));
        if (id is null || !IsRecent(timestamp)) return false;
        if (!IsSigned($"{id}.{timestamp}.", body, getHeader("webhook-signature") ?? "")) return false;
        var dto = JsonSerializer.Deserialize(body, ClientJson.Default.WebhookDto)!;
        message = new WebhookEvent { Id = id, Type = dto.Type, Timestamp = dto.Timestamp, Data = dto.Data };
        return true;
    }

    private bool IsRecent(string? timestamp) =>
        long.TryParse(timestamp, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds)
        && Math.Abs(seconds - _time.GetUtcNow().ToUnixTimeSeconds()) <= ToleranceSeconds;

    // The header has one signature for each secret while a secret is being rotated.
    private bool IsSigned(string prefix, ReadOnlySpan<byte> body, string signatures)
    {
        using var hmac = IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, _key);
        hmac.AppendData(Encoding.UTF8.GetBytes(prefix));
        hmac.AppendData(body);
        var expected = Encoding.UTF8.GetBytes("v1," + Convert.ToBase64String(hmac.GetHashAndReset()));
        return signatures.Split(' ')
            .Any(signature => CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(signature), expected));
    }
}
