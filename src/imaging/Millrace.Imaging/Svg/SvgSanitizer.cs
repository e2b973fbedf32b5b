using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.Privacy;
using Millrace.Imaging.Svg.Css;
using Millrace.Imaging.Transforms;

namespace Millrace.Imaging.Svg;

/// <summary>
/// Creates a copy of an SVG that cannot run a script or load another file, even without a content security policy.
/// Only what <see cref="SvgAllowlist"/> names is copied.
/// </summary>
public sealed class SvgSanitizer
{
    private readonly SvgReader _reader;
    private ImageWarnings _warnings;
    private int _nesting;

    private SvgSanitizer(SvgReader reader) => _reader = reader;

    /// <summary>Parses and sanitizes an SVG or SVGZ file. The document's warnings name what was removed.</summary>
    /// <param name="bytesMax">The maximum size after decompression and entity expansion.</param>
    public static Result<SvgDocument, SvgError> Sanitize(byte[] bytes, long bytesMax) =>
        new SvgSanitizer(new SvgReader(bytesMax)).Sanitize(bytes);

    private Result<SvgDocument, SvgError> Sanitize(byte[] bytes)
    {
        var result = _reader.Read(bytes);
        if (result.Value is not { } source) return result;
        _warnings |= source.Warnings;
        var root = Copy(source.Root, parent: null);
        return new SvgDocument(root) { Warnings = _warnings };
    }

    private SvgElement Copy(SvgElement source, SvgElement? parent)
    {
        var copy = new SvgElement(source.Name, parent);
        foreach (var (name, value) in source.Attributes)
        {
            if (SanitizeAttribute(source, name, value) is { } safe) copy.Attributes[name] = safe;
        }
        if (source.Name == "style") copy.Children.Add(SanitizeCss(source.Text));
        // If the SVG is pasted into a page, the browser parses elements inside these two as HTML.
        else if (source.Name is "title" or "desc") copy.Children.Add(source.Text);
        else CopyChildren(source, copy);
        return copy;
    }

    private void CopyChildren(SvgElement source, SvgElement copy)
    {
        foreach (var child in source.Children)
        {
            if (child is not SvgElement element) copy.Children.Add(child);
            else if (IsAllowed(element)) copy.Children.Add(Copy(element, copy));
            else _warnings |= SvgFeatures.GetElementWarning(element);
        }
    }

    // An animation of href, style or an event handler would bypass the checks of those attributes.
    private static bool IsAllowed(SvgElement element) =>
        SvgAllowlist.Elements.Contains(element.Name)
        && (!element.Attributes.TryGetValue("attributeName", out var target)
            || target == "class" || SvgAllowlist.ValueAttributes.Contains(target));

    // Returns null to remove the attribute.
    private string? SanitizeAttribute(SvgElement element, string name, string value)
    {
        if (SvgElement.ReferenceAttributes.Contains(name)) return SanitizeReference(element, value.Trim());
        if (name == "style") return SanitizeCss(value);
        if (SvgAllowlist.IsText(name)) return value;
        if (!SvgAllowlist.ValueAttributes.Contains(name))
            return Remove(SvgFeatures.IsEventHandler(name) ? ImageWarnings.SvgScript : ImageWarnings.None);
        if (CssSanitizer.SanitizeItem(value) is { } safe) return DataUrl.EraseMetadataInCss(safe);
        ReportCss(value);
        return null;
    }

    private string SanitizeCss(string css) => DataUrl.EraseMetadataInCss(CssSanitizer.Sanitize(css, ReportCss));

    private string? SanitizeReference(SvgElement element, string url)
    {
        if (url.Length == 0) return null;
        // An image element would request the document itself.
        if (url[0] == '#') return element.Name == "image" ? null : url;
        if (!element.IsImage || !DataUrl.Matches(url)) return Remove(ImageWarnings.SvgExternalReference);
        return SanitizeImage(DataUrl.Decode(url)) ?? Remove(ImageWarnings.SvgEmbeddedImage);
    }

    private string? SanitizeImage(byte[] content)
    {
        if (HeaderProbe.DetectFormat(content) is not { } format || format == ImageFormat.Pdf || format.IsVideo())
            return null;
        if (format != ImageFormat.Svg)
        {
            MetadataEraser.Erase(content, MetadataPolicy.Copyright);
            return DataUrl.Encode(content, format);
        }
        if (_nesting == SvgDocument.NestingMax) return null;
        _nesting++;
        var nested = Sanitize(content).Value;
        _nesting--;
        return nested is null ? null : DataUrl.Encode(nested.ToBytes(), format);
    }

    private string? Remove(ImageWarnings warning)
    {
        _warnings |= warning;
        return null;
    }

    private void ReportCss(string removed) =>
        _warnings |= CssText.HasExternalReference(removed) ? ImageWarnings.SvgExternalReference : ImageWarnings.SvgCss;
}
