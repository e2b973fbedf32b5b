using System.Text;
using Millrace.Imaging.Conversions;
using Millrace.Kernel.Tests.Samples;
using Millrace.Kernel.Tests.Svg;
using Millrace.Testing;
using Millrace.Worker.Kernels;

namespace Millrace.Kernel.Tests.Formats;

/// <summary>Tests a kernel whose only font is DejaVu Sans, through a private view of <c>/etc/fonts</c>.</summary>
[Trait("Suite", "engines")]
public sealed class InstalledFontTests : IAsyncLifetime
{
    private const string DejaVu = "/usr/share/fonts/truetype/dejavu/";
    private const string Keep = "&on-damage=keep";

    private static readonly byte[] Card = Raster.Paint(200, 60, (_, _) => ColorAssert.White).Png();

    private readonly TemporaryDirectory _configuration = new();
    private readonly TemporaryDirectory _fonts = new();
    private KernelProcess _kernel = null!;

    public async ValueTask InitializeAsync()
    {
        File.Copy(DejaVu + "DejaVuSans.ttf", _fonts["a.ttf"]);
        // Fontconfig looks for changes every second instead of every 30 seconds.
        _configuration.Write("fonts.conf", Encoding.UTF8.GetBytes(
            $"<fontconfig><dir>{_fonts.Path}</dir><cachedir>{_configuration["cache"]}</cachedir>"
            + "<config><rescan><int>1</int></rescan></config></fontconfig>"));
        string[] command =
        [
            "/usr/bin/unshare", "--map-root-user", "--mount",
            "/bin/sh", "-c", "/bin/mount --bind \"$0\" /etc/fonts && exec \"$@\"", _configuration.Path,
        ];
        _kernel = await TestKernel.StartThroughAsync(
            command, TestFiles.ProductionKernel, faults: null, TestContext.Current.CancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        await _kernel.DisposeAsync();
        _configuration.Dispose();
        _fonts.Dispose();
    }

    [Fact]
    public async Task MissingLetters_AreRejectedWithTheNameOfAPackage()
    {
        (string Text, string Package)[] cases =
        [
            ("Sale नमस्ते", "fonts-noto-core"), ("สวัสดี", "fonts-noto-core"), ("&#x928;", "fonts-noto-core"),
            ("१२", "fonts-noto-core"), ("안녕", "fonts-noto-cjk"), ("中", "fonts-noto-cjk"),
        ];
        foreach (var (text, package) in cases)
        {
            (byte[] Source, string Transform)[] requests = [(Card, Watermark(text)), (Drawing(text), "format=png")];
            foreach (var (source, transform) in requests)
            {
                var rejected = await ConvertAsync(source, transform);
                using var kept = (await ConvertAsync(source, transform + Keep)).Image;

                Assert.Contains(package, rejected.Reason, StringComparison.Ordinal);
                Assert.True(kept is { IsDamaged: true });
            }
        }
    }

    [Fact]
    public async Task MissingSymbolsAndHiddenLetters_AreAccepted()
    {
        (byte[] Source, string Transform)[] requests =
        [
            (Card, Watermark("Sale 🥳")), (Drawing("Sale 🥳"), "format=png"), (Drawing("नमस्ते"), "format=svg"),
            (Drawing("Sale<title>नमस्ते</title><tspan display='none'>नमस्ते</tspan>"), "format=png"),
        ];
        foreach (var (source, transform) in requests)
        {
            using var image = (await ConvertAsync(source, transform)).Image;

            Assert.True(image is { IsDamaged: false }, transform);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Text_AfterAFontIsInstalledOrRemoved_IsUnchanged(bool removes)
    {
        var before = await DrawAllAsync();

        // Fontconfig compares times in whole seconds.
        await Task.Delay(TimeSpan.FromSeconds(1.1), TimeProvider.System, TestContext.Current.CancellationToken);
        if (removes) File.Delete(_fonts["a.ttf"]);
        else File.Copy(DejaVu + "DejaVuSerif.ttf", _fonts["b.ttf"]);
        await Task.Delay(TimeSpan.FromSeconds(1.1), TimeProvider.System, TestContext.Current.CancellationToken);

        // Each of libvips' threads loads the fonts when it first draws text, and again for a new size.
        for (var size = 20; size < 36; size++)
        {
            var svg = SvgDrawings.Create($"<text y='30' font-size='{size}'>....</text>", "width='96' height='2000'");
            var format = size % 2 == 0 ? "png" : "tiff";
            using var image = (await ConvertAsync(svg, "background=ffffff&format=" + format)).Image;
            var raster = Raster.From(image!.Bytes.ToArray()).Crop(0, 0, 96, 48);
            Assert.Equal(255, raster.Crop(0, 0, 96, 24).Mean(), 0.01);
            Assert.True(raster.Mean() < 254.9);
        }
        Assert.Equal(before, await DrawAllAsync());
    }

    private static string Watermark(string text) => "watermark=text:" + Uri.EscapeDataString(text);

    private static byte[] Drawing(string text) => SvgDrawings.Create($"<text y='30'>{text}</text>");

    private async Task<byte[]> DrawAllAsync()
    {
        using var drawing = (await ConvertAsync(Drawing("Summer sale"), "format=png")).Image;
        using var card = (await ConvertAsync(Card, Watermark("Summer sale"))).Image;
        return [.. drawing!.Bytes.Span, .. card!.Bytes.Span];
    }

    private async Task<ConversionOutcome> ConvertAsync(byte[] source, string transform) =>
        (await _kernel.ConvertAsync(TestKernel.Request(source, transform))).Outcome!;
}
