using Millrace.Imaging.Conversions;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Formats;

/// <summary>Tests the Photoshop features for which the conformance tests have no independent decoder.</summary>
public sealed class PsdTests(Kernels kernels)
{
    private static readonly PsdTestLayer Red = new(Raster.Paint(8, 8, (_, _) => ColorAssert.Red));
    private static readonly PsdTestLayer Blue = new(Raster.Paint(8, 8, (_, _) => ColorAssert.Blue));

    private static readonly Dictionary<string, PsdTestLayer[]> Unsupported = new()
    {
        ["blend mode"] = [Blue with { Blend = "mul " }],
        ["clipping mask"] = [Blue with { IsClipped = true }],
        ["adjustment"] = [new(Pixels: null) { Block = ("nvrt", []) }],
        ["effect"] = [Blue with { Block = ("lfx2", new byte[8]) }],
        ["vector mask"] = [Blue with { Block = ("vmsk", new byte[8]) }],
        ["group opacity"] = [PsdTestLayer.GroupEnd, Blue, PsdTestLayer.Group with { Opacity = 100 }],
        ["too many layers"] = [.. Enumerable.Repeat(new PsdTestLayer(Raster.Noise(1, 1)), 1000)],
    };

    public static TheoryData<string> Features => [.. Unsupported.Keys];

    [Theory]
    [MemberData(nameof(Features))]
    public async Task Convert_WithUnsupportedLayers_NeedsTheFlattenedImage(string feature)
    {
        var document = new PsdDocument(Blue.Pixels!, [Red, .. Unsupported[feature]]);

        var outcome = await kernels.TryAsync((document with { HasFlattened = false }).Write(), "");

        Assert.Equal(ConversionFailure.UnsupportedFormat, outcome.Failure);
        ColorAssert.Near(ColorAssert.Blue, (await kernels.RasterAsync(document.Write(), ""))[4, 4]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Convert_WithNestedGroups_DrawsOnlyVisibleOnes(bool isHidden)
    {
        var (end, group) = (PsdTestLayer.GroupEnd, PsdTestLayer.Group);

        var found = await CompositeAsync(
            end, Red, end, Blue, end, Blue, group, group with { IsHidden = isHidden }, group);

        ColorAssert.Near(isHidden ? ColorAssert.Red : ColorAssert.Blue, found[4, 4]);
    }

    [Fact]
    public async Task Convert_WhenUnsupportedLayerIsHidden_IgnoresIt() => ColorAssert.Near(
        ColorAssert.Red, (await CompositeAsync(Red, Blue with { Blend = "mul ", IsHidden = true }))[4, 4]);

    [Fact]
    public async Task Convert_WithFillOpacity_MultipliesTheOpacity() => ColorAssert.Near(
        new Color(191, 0, 64), (await CompositeAsync(Red, Blue with { Opacity = 128, Block = ("iOpa", [128]) }))[4, 4]);

    [Fact]
    public async Task Convert_WithMaskThatRevealsTheOutside_HidesOnlyItsArea()
    {
        var black = Raster.Paint(8, 8, (_, _) => ColorAssert.Black);

        var found = await CompositeAsync(Red, Blue with { Mask = (black, 4, 4, 255) });

        var expected = Raster.Paint(8, 8, (x, y) => Math.Min(x, y) >= 4 ? ColorAssert.Red : ColorAssert.Blue);
        ImageComparison.AssertMatches(expected, found, Tolerance.Exact);
    }

    [Fact]
    public async Task Convert_WithTransparentPaletteEntry_KeepsTransparency()
    {
        byte[] file =
        [
            .. "8BPS"u8, 0, 1, .. new byte[6], 0, 1, 0, 0, 0, 1, 0, 0, 0, 2, 0, 8, 0, 2, 0, 0, 3, 0, 255,
            .. new byte[767], 0, 0, 0, 14, .. "8BIM"u8, 4, 23, 0, 0, 0, 0, 0, 2, 0, 1, .. new byte[6], 0, 1,
        ];

        var found = await kernels.RasterAsync(file, "");

        ColorAssert.Near(ColorAssert.Red, found[0, 0]);
        ColorAssert.Near(ColorAssert.Clear, found[1, 0]);
    }

    [Fact]
    public Task Convert_WithRandomDamage_NeverCrashes() => FuzzAsync(rounds: 300);

    [Fact]
    [Trait("Length", "long")]
    public Task Convert_WithMuchRandomDamage_NeverCrashes() => FuzzAsync(rounds: 20_000);

    private async Task FuzzAsync(int rounds)
    {
        var random = new Random(rounds);
        var masked = Blue with { Left = -2, Top = 3, Mask = (Raster.Noise(3, 3), 1, 2, 255) };
        var files = Enumerable.Range(0, 32).Select(i => new PsdDocument(
            Red.Pixels!, PsdTestLayer.GroupEnd, masked, PsdTestLayer.Group)
        {
            Compression = i % 4,
            Bits = (i & 4) == 0 ? 8 : 16,
            IsLarge = (i & 8) == 0,
            HasFlattened = (i & 16) == 0,
        }.Write()).ToList();
        for (var round = 0; round < rounds; round++)
        {
            var file = files[round % files.Count].ToArray();
            // The first 22 bytes are left intact, because large dimensions would only make the test slow.
            for (var i = random.Next(3); i >= 0; i--)
                file[random.Next(22, 420)] = (byte)(random.Next(2) == 0 ? random.Next(256) : random.Next(-2, 4));

            var outcome = await kernels.TryAsync(file, "");

            using var image = outcome.Image;
            Assert.True(
                outcome.Failure is null or ConversionFailure.Damaged or ConversionFailure.UnsupportedFormat,
                $"Round {round}: {outcome.Failure}: {outcome.Reason}");
        }
    }

    private Task<Raster> CompositeAsync(params PsdTestLayer[] layers) =>
        kernels.RasterAsync(new PsdDocument(Red.Pixels!, layers) { HasFlattened = false }.Write(), "");
}
