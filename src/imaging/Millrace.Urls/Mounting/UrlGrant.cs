using Millrace.Imaging.Transforms;

namespace Millrace.Urls.Mounting;

/// <summary>The permitted sources and outputs of a URL. <see cref="MountPolicy"/> creates and enforces it.</summary>
public sealed record UrlGrant
{
    private const string MetadataWarning = "metadata-removed";

    private static readonly Transform Unchanged = new() { Metadata = MetadataPolicy.Copyright };

    /// <summary>Permits only converted images without private metadata.</summary>
    public static UrlGrant Minimal { get; } = new();

    public bool IsSigned { get; init; }

    /// <summary>The sources that the URL can name, or null if only the owner's list applies.</summary>
    public SourceAllowList? Sources { get; init; }

    /// <summary>Whether the URL can name the originals that <see cref="Sources"/> allows.</summary>
    public bool AllowsOriginals { get; init; }

    /// <summary>Whether the response can be the exact bytes of the source, which need not be an image.</summary>
    public bool AllowsRaw { get; init; }

    /// <summary>Whether an image can keep all of its metadata.</summary>
    public bool AllowsMetadata { get; init; }

    /// <summary>Whether a description can have the location, if the server's settings include it.</summary>
    public bool AllowsInfoLocation { get; init; }

    /// <summary>Returns the rejection of the first source that is not permitted, or null.</summary>
    internal UrlParseResult? CheckSources(ParsedUrl parsed)
    {
        foreach (var source in parsed.GetSources())
        {
            if (Sources?.AllowsSource(source) == false) return new SourceOutsideMount(source, IsEncrypted(parsed));
            if (MountBoundary.IsOriginal(source) && !AllowsOriginals) return new SignatureRequired();
        }
        return null;
    }

    /// <summary>Returns a URL that requests no more of the source file than is permitted.</summary>
    internal ImageUrl LimitOutput(ImageUrl url)
    {
        if (url.IsRaw) return AllowsRaw ? url : ToImageFile(url);
        if (AllowsMetadata || url.Transform.Metadata != MetadataPolicy.Keep) return url;
        return url with
        {
            Transform = CanonicalTransform.Normalize(url.Transform with { Metadata = MetadataPolicy.Copyright }),
            Warnings = [.. url.Warnings, MetadataWarning],
        };
    }

    private static bool IsEncrypted(ParsedUrl parsed) =>
        parsed is ParsedImageUrl { Url.IsSourceEncrypted: true } or ParsedInfoUrl { Url.IsSourceEncrypted: true };

    private static ImageUrl ToImageFile(ImageUrl url) => url with
    {
        IsRaw = false,
        SourceFormats = SourceFormatRules.WholeFile,
        Transform = Unchanged,
        Format = null,
        IsBest = false,
        Negotiable = [],
        PreferredFormats = null,
        Warnings = [.. url.Warnings, MetadataWarning],
    };
}
