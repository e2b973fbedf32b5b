using System.Globalization;
using Microsoft.AspNetCore.Razor.TagHelpers;

namespace Millrace.Client.AspNetCore;

/// <summary>Sets the <c>src</c> and <c>srcset</c> of an <c>img</c> element to signed image URLs.</summary>
[HtmlTargetElement("img", Attributes = "millrace-source", TagStructure = TagStructure.WithoutEndTag)]
public sealed class MillraceImageTag(ImageUrlBuilder urls) : TagHelper
{
    /// <summary>The source URL, such as <c>original:///photo.jpg</c>.</summary>
    [HtmlAttributeName("millrace-source")]
    public string Source { get; set; } = "";

    /// <summary>The widths for <c>srcset</c>, such as <c>400, 800, 1200</c>.</summary>
    [HtmlAttributeName("millrace-widths")]
    public string? Widths { get; set; }

    /// <summary>The width of the image in <c>src</c>. Default: the largest of <see cref="Widths"/>.</summary>
    [HtmlAttributeName("millrace-width")]
    public int? Width { get; set; }

    /// <summary>The height of the image in <c>src</c>. <c>srcset</c> keeps the same aspect ratio.</summary>
    [HtmlAttributeName("millrace-height")]
    public int? Height { get; set; }

    /// <inheritdoc cref="ImageUrlOptions.Fit"/>
    [HtmlAttributeName("millrace-fit")]
    public ImageFit Fit { get; set; }

    /// <inheritdoc cref="ImageUrlOptions.Format"/>
    [HtmlAttributeName("millrace-format")]
    public string? Format { get; set; }

    /// <inheritdoc cref="ImageUrlOptions.Quality"/>
    [HtmlAttributeName("millrace-quality")]
    public int? Quality { get; set; }

    /// <inheritdoc cref="ImageUrlOptions.Preset"/>
    [HtmlAttributeName("millrace-preset")]
    public string? Preset { get; set; }

    /// <inheritdoc cref="ImageUrlOptions.Version"/>
    [HtmlAttributeName("millrace-version")]
    public string? Version { get; set; }

    /// <inheritdoc cref="ImageUrlOptions.Expires"/>
    [HtmlAttributeName("millrace-expires")]
    public DateTimeOffset? Expires { get; set; }

    /// <inheritdoc cref="ImageUrlOptions.Extra"/>
    [HtmlAttributeName("millrace-extra")]
    public string? Extra { get; set; }

    /// <inheritdoc/>
    public override void Process(TagHelperContext context, TagHelperOutput output)
    {
        var widths = ParseWidths();
        var options = new ImageUrlOptions
        {
            Preset = Preset,
            Width = Width ?? (widths.Length > 0 ? widths.Max() : null),
            Height = Height,
            // Razor accepts a bare member name such as "Cover" only for an enum that is not nullable.
            Fit = context.AllAttributes.ContainsName("millrace-fit") ? Fit : null,
            Format = Format,
            Quality = Quality,
            Version = Version,
            Expires = Expires,
            Extra = Extra,
        };
        output.Attributes.SetAttribute("src", urls.Build(Source, options));
        if (widths.Length > 0) output.Attributes.SetAttribute("srcset", urls.BuildSrcSet(Source, widths, options));
    }

    private int[] ParseWidths() => [.. (Widths ?? "").Split([',', ' '], StringSplitOptions.RemoveEmptyEntries)
        .Select(text => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var width) && width > 0
            ? width
            : throw new FormatException($"millrace-widths must list pixel widths, as in '400, 800', not '{Widths}'."))];
}
