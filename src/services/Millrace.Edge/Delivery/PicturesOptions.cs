using System.ComponentModel.DataAnnotations;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Urls.Signing;

namespace Millrace.Edge.Delivery;

/// <summary>How pictures are served by URL. Configuration section <c>Pictures</c>.</summary>
public sealed record PicturesOptions
{
    /// <summary>
    /// Whose the requests are that neither a host name nor <c>/t/TENANT/</c> gives to a tenant: the server's own.
    /// Default <c>open</c>.
    /// </summary>
    [Required, StringLength(IdentityNames.LengthMax)] public string Tenant { get; init; } = "open";

    /// <summary>
    /// Pairs that sign the server's own URLs; each that is here is accepted. Default none. Tenants' pairs are kept in
    /// management.
    /// </summary>
    public IReadOnlyList<SigningPairOptions> SigningPairs { get; init; } = [];

    /// <summary>To how many bytes signatures are cut. 1 to 32; default 32.</summary>
    [Range(1, UrlSignature.BytesMax)] public int SignatureSize { get; init; } = UrlSignature.BytesMax;

    /// <summary>Signatures of the server's own URLs that pass unchecked. Default none.</summary>
    public IReadOnlyList<string> TrustedSignatures { get; init; } = [];

    /// <summary>
    /// Whether the server's own URLs need no signature, as <c>/unsafe/…</c>: whoever reaches the server can then ask
    /// for any size of any picture that it may read. Default false; <c>--open</c> allows it.
    /// </summary>
    public bool AllowUnsigned { get; init; }

    /// <summary>How long browsers and caches keep a picture without asking. 0 to 10 years; default a year.</summary>
    [Range(typeof(TimeSpan), "00:00:00", "3650.00:00:00")]
    public TimeSpan Ttl { get; init; } = TimeSpan.FromDays(365);

    /// <summary>Whether a source's own Cache-Control is passed on instead. Default false.</summary>
    public bool PassCacheControl { get; init; }

    /// <summary>Whether answers name their source as the canonical address. Default false.</summary>
    public bool LinkCanonical { get; init; }

    /// <summary>Whether the headers <c>Sec-CH-Width</c> and <c>Sec-CH-DPR</c> stand for sizes. Default false.</summary>
    public bool ClientHints { get; init; }

    /// <summary>
    /// Sites whose pages may read answers, for example <c>https://example.com</c>, or <c>*</c> for all; of conversions
    /// by POST too. Default none: pages may show pictures, as always, and read nothing. Every answer has the header, as
    /// caches give the same one to images and to scripts.
    /// </summary>
    public IReadOnlyList<string> AllowOrigins { get; init; } = [];

    /// <summary>
    /// Source of the picture that is shown where one of the server's own cannot be; empty, the default: none.
    /// </summary>
    public string Fallback { get; init; } = "";
}

/// <summary>A pair that signs URLs. Its text tells neither.</summary>
public sealed record SigningPairOptions
{
    /// <summary>Hexadecimal, at least a byte; 32 bytes are good.</summary>
    public string Key { get; init; } = "";

    /// <summary>As the key.</summary>
    public string Salt { get; init; } = "";

    public override string ToString() => "a signing pair";

    internal bool IsWhole => IsHexadecimal(Key) && IsHexadecimal(Salt);

    private static bool IsHexadecimal(string text) =>
        text.Length > 0 && text.Length % 2 == 0 && text.All(char.IsAsciiHexDigit);
}

/// <summary>Checks <see cref="PicturesOptions"/> before the host serves.</summary>
[OptionsValidator]
internal sealed partial class PicturesOptionsValidator : IValidateOptions<PicturesOptions>;

/// <summary>Checks what is in the lists of <see cref="PicturesOptions"/>.</summary>
internal sealed class PictureListsValidator : IValidateOptions<PicturesOptions>
{
    public ValidateOptionsResult Validate(string? name, PicturesOptions options)
    {
        if (!options.SigningPairs.All(pair => pair.IsWhole))
            return ValidateOptionsResult.Fail("SigningPairs: each has a Key and a Salt of hexadecimal digits.");
        var wrong = options.AllowOrigins.FirstOrDefault(origin => !IsOrigin(origin));
        return wrong is null
            ? ValidateOptionsResult.Success
            : ValidateOptionsResult.Fail($"AllowOrigins: '{wrong}' is neither * nor a site like https://example.com.");
    }

    private static bool IsOrigin(string text) => text == "*"
        || (Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Scheme is "http" or "https"
            && url.GetLeftPart(UriPartial.Authority) == text);
}
