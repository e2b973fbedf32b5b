using Millrace.Imaging.Formats.Svg;
using Millrace.Imaging.Transforms;
using NetVips;

namespace Millrace.Kernel.Decode;

/// <summary>
/// Renders SVG with librsvg, which does not run scripts. It cannot load external resources either, because the document
/// has no base URL.
/// </summary>
internal sealed class SvgRenderer : VectorRenderer
{
    // librsvg draws masks and translucent groups on a surface of the window's size, which Cairo limits to 32,767.
    private const int SideMax = 30_000;

    // A blur or shadow reads pixels outside the window, so a drawing with filters is rendered with a margin. The margin
    // is a quarter of the drawing, up to this many pixels.
    private const int FilterMarginMax = 512;

    private const double CssDpi = 96;

    // libvips also multiplies the scale by the ratio of the requested resolution to this one.
    private const double VipsDpi = 72;

    private readonly SvgViewport _viewport;

    private SvgRenderer(byte[] bytes, VectorArea bounds) =>
        (_viewport, Bounds) = (new SvgViewport(bytes, bounds), bounds);

    public override VectorArea Bounds { get; }

    public override bool HasAlpha => true;

    public bool MayUseFilters => _viewport.MayUseFilters;

    /// <param name="bytes">A document that <see cref="Imaging.Svg.SvgNormalizer"/> has rewritten.</param>
    public static SvgRenderer Open(byte[] bytes)
    {
        var size = SvgSize.Read(bytes);
        return new(bytes, new VectorArea(0, 0, size.Width, size.Height));
    }

    /// <summary>Renders a document of <see cref="SvgViewport"/>.</summary>
    /// <remarks>
    /// SvgReader has applied its own XML limits. Those of libxml2 would reject an embedded image of 7.5 MB.
    /// </remarks>
    public static Image Load(byte[] document) =>
        Image.SvgloadBuffer(document, dpi: CssDpi, scale: VipsDpi / CssDpi, unlimited: true);

    public override void Dispose()
    {
        // Each rendered image owns its native resources.
    }

    protected override Image Draw(VectorWindow window)
    {
        var region = window.Region;
        if (Math.Max(region.Width, region.Height) > SideMax) return DrawHalves(window);
        if (!_viewport.MayUseFilters) return Load(_viewport.Show(window));
        var margin = Math.Min(FilterMarginMax, Math.Max(window.FullWidth, window.FullHeight) / 4);
        var drawn = window.Inflate(margin);
        using var image = Load(_viewport.Show(drawn));
        return image.ExtractArea(region.X - drawn.Region.X, region.Y - drawn.Region.Y, region.Width, region.Height);
    }

    private Image DrawHalves(VectorWindow window)
    {
        var (x, y, width, height) = window.Region;
        var (dx, dy) = width > height ? (width / 2, 0) : (0, height / 2);
        using var first = Draw(window with { Region = new(x, y, dx > 0 ? dx : width, dy > 0 ? dy : height) });
        using var second = Draw(window with { Region = new(x + dx, y + dy, width - dx, height - dy) });
        return first.Insert(second, dx, dy, expand: true);
    }
}
