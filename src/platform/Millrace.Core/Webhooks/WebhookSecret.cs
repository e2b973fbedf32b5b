using System.Security.Cryptography;
using System.Text;

namespace Millrace.Core.Webhooks;

/// <summary>
/// A signing secret shared with a webhook receiver, in the Standard Webhooks format: <c>whsec_</c> followed by 24 to 64
/// bytes in Base64. <see cref="ToString"/> does not reveal the secret.
/// </summary>
public sealed class WebhookSecret
{
    public const string Prefix = "whsec_";

    private const int BytesMin = 24;
    private const int BytesMax = 64;
    private const int TextMax = 128;

    private readonly byte[] _key;

    private WebhookSecret(byte[] key) => _key = key;

    /// <summary>A description of the required format, for use in error messages.</summary>
    public static string Allowed => $"'{Prefix}' followed by {BytesMin} to {BytesMax} bytes in Base64";

    /// <summary>Parses a secret. Returns null if the text is not a valid secret.</summary>
    public static WebhookSecret? Parse(string? text)
    {
        if (text is null || text.Length > TextMax || !text.StartsWith(Prefix, StringComparison.Ordinal)) return null;
        Span<byte> bytes = stackalloc byte[TextMax];
        return Convert.TryFromBase64String(text[Prefix.Length..], bytes, out var length)
            && length is >= BytesMin and <= BytesMax
                ? new WebhookSecret(bytes[..length].ToArray())
                : null;
    }

    /// <summary>Computes the signature of a message.</summary>
    /// <param name="id">The message ID. It must not contain a period, which separates the signed fields.</param>
    /// <param name="sentAt">The send time. Fractions of a second are ignored.</param>
    /// <param name="body">The exact bytes of the request body.</param>
    internal string Sign(string id, DateTimeOffset sentAt, ReadOnlySpan<byte> body)
    {
        using var hash = IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, _key);
        hash.AppendData(Encoding.UTF8.GetBytes(
            FormattableString.Invariant($"{id}.{sentAt.ToUnixTimeSeconds()}.")));
        hash.AppendData(body);
        return "v1," + Convert.ToBase64String(hash.GetHashAndReset());
    }

    /// <summary>Returns a placeholder that does not contain the secret.</summary>
    public override string ToString() => Prefix + "…";
}

/// <summary>Signs webhook messages.</summary>
public static class WebhookSignature
{
    /// <summary>
    /// Maximum number of secrets per endpoint. During rotation, the old and the new secret are both active.
    /// </summary>
    public const int SecretsMax = 2;

    /// <summary>
    /// Computes the <c>webhook-signature</c> header value: one signature per secret, separated by spaces.
    /// </summary>
    /// <inheritdoc cref="WebhookSecret.Sign"/>
    public static string Compute(
        IReadOnlyList<WebhookSecret> secrets, string id, DateTimeOffset sentAt, ReadOnlySpan<byte> body)
    {
        var signatures = new string[secrets.Count];
        for (var i = 0; i < signatures.Length; i++) signatures[i] = secrets[i].Sign(id, sentAt, body);
        return string.Join(' ', signatures);
    }
}
