using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using Millrace.Core.Certificates;

namespace Millrace.Edge.Internal;

/// <summary>
/// Validates at startup that the files and addresses in <see cref="InternalOptions"/> are usable and consistent.
/// </summary>
internal sealed class InternalFiles : IValidateOptions<InternalOptions>
{
    public ValidateOptionsResult Validate(string? name, InternalOptions options)
    {
        if (options.Urls.Length == 0) return ValidateOptionsResult.Success;
        try
        {
            AcceptedSecrets.Read(options.SecretFile);
            var addresses = ParseAddresses(options);
            if (addresses.Any(IsSecure)) CertificateFiles.LoadChain(options.Certificate, options.CertificateKey);
            if (options.ClientAuthority.Length > 0) CertificateFiles.LoadAuthorities(options.ClientAuthority);
            if (options.Advertised.Length > 0) ParseAdvertised(options.Advertised);
            return options.Advertised.Length == 0 && IsWildcard(addresses[0])
                ? Fail(
                    "The Advertised setting is required because workers cannot connect to the wildcard address "
                    + $"'{options.Urls}'")
                : ValidateOptionsResult.Success;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or FormatException
            or CryptographicException or ArgumentException)
        {
            return Fail(exception.Message);
        }
    }

    /// <summary>Parses the addresses to listen on.</summary>
    /// <exception cref="FormatException">An address is invalid.</exception>
    public static IReadOnlyList<BindingAddress> ParseAddresses(InternalOptions options) =>
        [.. options.Urls.Split(';', StringSplitOptions.RemoveEmptyEntries).Select(url => BindingAddress.Parse(url))];

    /// <summary>
    /// Returns the advertised URL without a trailing slash. Adds the brackets of an IPv6 address, because a template
    /// such as <c>http://$(POD_IP):9000</c> must work with both kinds of address.
    /// </summary>
    /// <exception cref="FormatException">The text is not an HTTP URL.</exception>
    public static string ParseAdvertised(string text)
    {
        var url = text.TrimEnd('/');
        if (url.Split("://") is [var scheme, var authority] && authority.LastIndexOf(':') is > 0 and var colon
            && authority[0] != '[' && Uri.CheckHostName(authority[..colon]) == UriHostNameType.IPv6)
        {
            url = $"{scheme}://[{authority[..colon]}]{authority[colon..]}";
        }
        return Uri.TryCreate(url, UriKind.Absolute, out var parsed) && parsed.Scheme is "http" or "https"
            ? url
            : throw new FormatException($"--advertise must be a URL such as http://edge-1:9000, but is '{text}'.");
    }

    /// <summary>Returns whether an address uses HTTPS.</summary>
    public static bool IsSecure(BindingAddress address) =>
        string.Equals(address.Scheme, Uri.UriSchemeHttps, StringComparison.OrdinalIgnoreCase);

    private static bool IsWildcard(BindingAddress address) => address.Host is "*" or "+" or "0.0.0.0" or "[::]";

    private static ValidateOptionsResult Fail(string reason) =>
        ValidateOptionsResult.Fail($"The Edge:Internal settings are invalid: {reason.TrimEnd('.')}.");
}
