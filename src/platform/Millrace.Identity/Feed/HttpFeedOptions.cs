using System.ComponentModel.DataAnnotations;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Options;
using Millrace.Core.Certificates;

namespace Millrace.Identity.Feed;

/// <summary>Settings for connecting to the management service. Configuration section: <c>Identity:Feed</c>.</summary>
public sealed record HttpFeedOptions
{
    public const string Section = "Identity:Feed";

    /// <summary>
    /// URLs of the management service, for example <c>https://manage-1:9300</c>. If one fails, the next is tried.
    /// Between 1 and 16 URLs are required. Can also be set with <c>--management</c>.
    /// </summary>
    [MaxLength(16)]
    public IReadOnlyList<string> Addresses { get; init; } = [];

    /// <summary>
    /// Path of the file whose first line is the region's feed credential or the management service's cluster secret (at
    /// least 16 printable characters). Required. Can also be set with <c>--feed-secret-file</c> or, if that option is
    /// not given, with <c>--secret-file</c>.
    /// </summary>
    [Required]
    public string SecretFile { get; init; } = "";

    /// <summary>
    /// Path of a PEM file with certificate authorities that are trusted for the management service, in addition to the
    /// system's. Default: none.
    /// </summary>
    public string CaFile { get; init; } = "";

    /// <summary>Timeout for establishing a connection. Range: 10 ms to 1 min. Default: 1 s.</summary>
    [Range(typeof(TimeSpan), "00:00:00.010", "00:01:00")]
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Timeout for receiving data from the management service, in addition to any long-poll wait. Each snapshot that
    /// stalls extends the timeout of the next attempt by this value, up to 10 times the value. Range: 50 ms to 1 min.
    /// Default: 3 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.050", "00:01:00")]
    public TimeSpan SilenceTimeout { get; init; } = TimeSpan.FromSeconds(3);
}

/// <summary>Validates the management URLs and the files at startup.</summary>
internal sealed class HttpFeedConnectionValidator : IValidateOptions<HttpFeedOptions>
{
    private const int SecretLengthMin = 16;

    public ValidateOptionsResult Validate(string? name, HttpFeedOptions options)
    {
        if (options.Addresses.Count == 0)
        {
            return ValidateOptionsResult.Fail(
                "Identity:Feed: no management URL is configured. Specify --management, "
                + "or use --open to serve requests on the loopback interface without authentication.");
        }
        foreach (var text in options.Addresses)
        {
            if (ParseUrl(text) is null)
            {
                return ValidateOptionsResult.Fail(
                    $"Identity:Feed: '{text}' is not a valid URL. Use a URL such as https://manage-1:9300.");
            }
        }
        return FindError(nameof(options.SecretFile), () => ReadSecret(options))
            ?? FindError(nameof(options.CaFile), () => ReadAuthorities(options))
            ?? ValidateOptionsResult.Success;
    }

    /// <summary>Reads the additional authorities. Returns null if none are configured.</summary>
    public static X509ChainPolicy? ReadAuthorities(HttpFeedOptions options) =>
        options.CaFile.Length > 0 ? CertificateFiles.LoadAuthorities(options.CaFile) : null;

    private static ValidateOptionsResult? FindError(string setting, Action read)
    {
        try
        {
            read();
            return null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException
            or InvalidDataException or ArgumentException or CryptographicException)
        {
            return ValidateOptionsResult.Fail($"Identity:Feed: {setting} cannot be used: {exception.Message}");
        }
    }

    /// <summary>Parses an absolute HTTP or HTTPS URL. Returns null if the text is invalid.</summary>
    public static Uri? ParseUrl(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var address)
        && (address.Scheme == Uri.UriSchemeHttps || address.Scheme == Uri.UriSchemeHttp)
            ? address
            : null;

    /// <summary>Reads the secret from the secret file.</summary>
    /// <exception cref="InvalidDataException">
    /// The secret is too short, or contains spaces or characters other than printable ASCII.
    /// </exception>
    public static string ReadSecret(HttpFeedOptions options)
    {
        var secret = File.ReadLines(options.SecretFile).FirstOrDefault("").Trim();
        return secret.Length >= SecretLengthMin && secret.All(letter => letter is > ' ' and < '\x7f')
            ? secret
            : throw new InvalidDataException(
                $"The first line of the secret file must contain at least {SecretLengthMin} printable ASCII "
                + "characters and no spaces.");
    }
}
