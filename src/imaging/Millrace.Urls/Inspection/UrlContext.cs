using Millrace.Urls.Mounting;
using Millrace.Urls.Signing;

namespace Millrace.Urls.Inspection;

/// <summary>A URL with the dialect, rules and keys that the server would use for it.</summary>
/// <param name="Location">The URL, whose target excludes the dialect's path prefix.</param>
internal sealed record UrlContext(UrlLocation Location, UrlOwner Owner, OwnerDialect Mounted)
{
    private static readonly SigningPolicy SampleSigning = new([new("sample", "00", "00")], UrlSignature.BytesMax);

    public IUrlDialect Dialect => Mounted.Mount.Dialect;

    public ImageUrlRules Rules => Mounted.Rules;

    public SigningPolicy Signing => Mounted.Mount.Apply(Owner.Signing);

    public bool MayLackKeys => Owner.MayLackKeys;

    public bool IsImgproxy => Dialect == UrlDialects.Default;

    /// <summary>The target with a placeholder where an imgproxy URL has, or lacks, its signature.</summary>
    public string UnsignedTarget => IsImgproxy ? ImageUrlParts.Split(Location.Target, Rules).Unsigned : Location.Target;

    /// <summary>Parses the URL as the server would if its signature were valid.</summary>
    public UrlParseResult ParseAsSigned()
    {
        var signing = SampleSigning with { SignatureLength = Signing.SignatureLength };
        var policy = new MountPolicy(Mounted.Mount, Rules, signing, Owner.IsOpen);
        return policy.Parse(Dialect.Sign(UnsignedTarget, signing));
    }

    /// <summary>Parses the URL as the server would, or as if its rejected signature were valid.</summary>
    public UrlParseResult ParseAsServed()
    {
        var lacksSegment = IsImgproxy && ImageUrlParts.Split(Location.Target, Rules).Signature is null;
        var result = Owner.CreatePolicy(Mounted).Parse(lacksSegment ? UnsignedTarget : Location.Target);
        return result is InvalidSignature ? ParseAsSigned() : result;
    }

    /// <summary>Returns the model's hint if a preset or the source is rejected, or an empty string.</summary>
    public string ExplainModel(UrlParseResult result) => result switch
    {
        InvalidUrl { Error.Allowed: ImageUrlError.ExistingPreset } => Owner.Model.ExplainPresets(),
        ParsedImageUrl { Url.Source: var source } when !Allows(source) => Owner.Model.ExplainSources(),
        ParsedInfoUrl { Url.Source: var source } when !Allows(source) => Owner.Model.ExplainSources(),
        _ => "",
    };

    /// <summary>Returns the complete path for a target.</summary>
    public string GetPath(string target) =>
        $"{Owner.PathPrefix}{(Location.Tenant is { } tenant ? "/t/" + tenant : "")}{Mounted.Mount.PathPrefix}{target}";

    public UrlPart ExplainMissingSignature() => MayLackKeys
        ? new("signature", "none; unless unsigned URLs are allowed, add one with 'millrace url sign'")
        : new("signature", "rejected: the URL has no signature; sign it first", Rejected: true);

    private bool Allows(string source) => Mounted.AllowsSource(source) && Mounted.ServerAllowsSource(source);
}
