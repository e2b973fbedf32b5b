using Millrace.Imaging.Conversions;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Appearance;

/// <summary>Tests the alignment, the line breaks and the letter forms of text in other scripts than Latin.</summary>
[Trait("Suite", "engines")]
public sealed class TextScriptTests(Kernels kernels)
{
    private const string Arabic = "مرحبا مرحبا مرحبا مرحبا مرحبا مرحبا لم";
    private const string Hebrew = "שלום שלום שלום שלום שלום שלום שלום לא";
    private const string Han = "直骨角今门";

    private static readonly byte[] Card = Raster.Paint(300, 300, (_, _) => ColorAssert.White).Png();

    [Theory]
    [InlineData(Arabic)]
    [InlineData(Hebrew)]
    [InlineData("<b>پنجره پنجره پنجره پنجره پنجره پنجره ۱۲</b>")]
    [InlineData("A long line in English\nלא")]
    [InlineData("שלום שלום שלום שלום\nNo")]
    [InlineData("A long line in English&#10;&#x5dc;&#1488;")]
    public async Task WrappedText_IsAlignedToTheSideOfTheGravity(string text)
    {
        var west = await DrawAsync(text, "&watermark-wrap=200&watermark-gravity=south-west");
        var east = await DrawAsync(text, "&watermark-wrap=200&watermark-gravity=south-east");

        Assert.InRange(FindInkOfLastLine(west).Min(), 0, 5);
        Assert.InRange(FindInkOfLastLine(east).Max(), 294, 299);
    }

    [Fact]
    public async Task WrappedText_KeepsTheOrderOfItsWords()
    {
        const string Text = "שלום abc 12 לא!";

        ImageComparison.AssertMatches(
            await DrawAsync(Text), await DrawAsync(Text, "&watermark-wrap=290"), Tolerance.Exact);
    }

    [Theory]
    [InlineData(50)]
    [InlineData(70)]
    [InlineData(100)]
    public async Task Thai_IsBrokenBetweenWords(int width)
    {
        string[] words = ["ภาษา", "ไทย", "ไม่", "มี", "การ", "เว้น", "วรรค", "ระหว่าง", "คำ"];
        var wrap = FormattableString.Invariant($"&watermark-wrap={width}");

        var expected = await DrawAsync(string.Join('\u200B', words), wrap);

        ImageComparison.AssertMatches(expected, await DrawAsync(string.Concat(words), wrap), Tolerance.Exact);
    }

    [Theory]
    [InlineData("คำ|เว้|น|น้ำ|ภา|ษา")]
    [InlineData("ຄຳ|ເວົ້າ|ລາ|ວ")]
    [InlineData("ខ្មែ|រ")]
    public async Task Text_ThatIsWiderThanItsLines_IsNeverBrokenInsideACluster(string clusters)
    {
        const string Wrap = "&watermark-wrap=2&watermark-gravity=west";

        var expected = await DrawAsync(clusters.Replace('|', '\n'), "&watermark-gravity=west");

        ImageComparison.AssertMatches(
            expected, await DrawAsync(string.Concat(clusters.Split('|')), Wrap), Tolerance.Exact);
    }

    [Theory]
    [InlineData("这" + Han, "zh-CN", "ja")]
    [InlineData("這直骨角今。", "zh-TW", "ja")]
    [InlineData("につかう" + Han, "ja", "zh")]
    [InlineData("駅直骨角今", "ja_JP", "zh_CN")]
    [InlineData("한직" + Han, "ko", "zh")]
    public async Task HanCharacters_HaveTheFormsOfTheImpliedOrNamedLanguage(string text, string implied, string other)
    {
        const string Large = "&watermark-scale=100";
        var found = await DrawAsync(text, Large);

        Assert.Equal(found.Rgba, (await DrawAsync($"<span lang='{implied}'>{text}</span>", Large)).Rgba);
        Assert.NotEqual(found.Rgba, (await DrawAsync($"<span lang='{other}'>{text}</span>", Large)).Rgba);
    }

    [Theory]
    [InlineData("नमस्ते สวัสดี 안녕 বাংলা தமிழ் తెలుగు ሰላም မြန်မာ ខ្មែរ සිංහල اردو 𝐁𝐨𝐥𝐝")]
    [InlineData("❤️ 👩‍👩‍👧 🇩🇪 🏴󠁧󠁢󠁥󠁮󠁧󠁿 葛\U000E0100 e\u034F")]
    public async Task Text_WithTheRecommendedFonts_IsComplete(string text)
    {
        using var image = (await kernels.TryAsync(Card, "watermark=text:" + Uri.EscapeDataString(text))).Image;

        Assert.True(image is { IsDamaged: false, Warnings: ImageWarnings.None });
    }

    [Theory]
    [InlineData("Anna & Bob", "Anna &amp; Bob")]
    [InlineData("<b>R&D;</b> &", "<b>R&amp;D;</b> &amp;")]
    [InlineData("Caf&eacute; &lt;3", "Café &#60;3")]
    public async Task Ampersand_ThatStartsNoKnownReference_IsDrawn(string text, string escaped) =>
        Assert.Equal((await DrawAsync(escaped)).Rgba, (await DrawAsync(text)).Rgba);

    private static IEnumerable<int> FindInkOfLastLine(Raster image) => Enumerable.Range(0, image.Width)
        .Where(x => Enumerable.Range(image.Height - 10, 10).Any(y => image[x, y].Red < 160));

    private Task<Raster> DrawAsync(string text, string options = "") =>
        kernels.RasterAsync(Card, "watermark=text:" + Uri.EscapeDataString(text) + options);
}
