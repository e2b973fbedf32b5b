using System.IO.Compression;
using System.Text;
using Millrace.Fuzz;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.Svg;

namespace Millrace.Imaging.Tests.Svg;

public sealed class SvgSanitizerTests
{
    private const int BytesMax = 100_000;

    [Theory]
    [InlineData("<script>evil()</script>", ImageWarnings.SvgScript)]
    [InlineData("<g onclick='evil()'/>", ImageWarnings.SvgScript)]
    [InlineData("<h:script xmlns:h='http://www.w3.org/1999/xhtml'>evil()</h:script>", ImageWarnings.None)]
    [InlineData("<foreignObject>evil</foreignObject>", ImageWarnings.SvgForeignObject)]
    [InlineData("<a href=' javascript:evil()'/>", ImageWarnings.SvgExternalReference)]
    [InlineData("<use href='data:image/svg+xml,evil#a'/>", ImageWarnings.SvgExternalReference)]
    [InlineData("<image href='data:text/html,evil'/>", ImageWarnings.SvgEmbeddedImage)]
    [InlineData("<set attributeName='href' to='evil'/>", ImageWarnings.SvgAnimation)]
    [InlineData("<g fill='URL(evil#a)'/>", ImageWarnings.SvgExternalReference)]
    [InlineData(@"<g style='fill:\75\72\6c (evil)'/>", ImageWarnings.SvgCss)]
    [InlineData("<style>@im<!-- -->port 'evil';</style>", ImageWarnings.SvgExternalReference)]
    [InlineData("<style>g{mask:url(data:image/svg+xml;evil)}</style>", ImageWarnings.SvgCss)]
    public void Sanitize_WithActiveContent_RemovesAndReportsIt(string content, ImageWarnings warning)
    {
        var document = SvgSanitizer.Sanitize(Svg(content), BytesMax).Value!;

        Assert.DoesNotContain("evil", Encoding.UTF8.GetString(document.ToBytes()), StringComparison.Ordinal);
        Assert.Equal(warning, document.Warnings);
    }

    [Theory]
    [InlineData("windows-1252", new byte[] { 0x80, 0xE9 }, "€é")]
    [InlineData("ISO-8859-1", new byte[] { 0xE9 }, "é")]
    [InlineData("Shift_JIS", new byte[] { 0x93, 0xFA }, "日")]
    [InlineData("UTF-8", new byte[] { 0xC3, 0xA9 }, "é")]
    public void Sanitize_WithDeclaredEncoding_WritesUtf8(string encoding, byte[] text, string expected)
    {
        var start = Encoding.ASCII.GetBytes($"<?xml version='1.0' encoding='{encoding}'?><svg><text>");

        var document = SvgSanitizer.Sanitize([.. start, .. text, .. "</text></svg>"u8], BytesMax).Value!;

        Assert.Contains($">{expected}<", Encoding.UTF8.GetString(document.ToBytes()), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("<?xml version='1.1'?>", "a")]
    [InlineData("<?xml version='1.0' encoding='unknown'?>", "a")]
    [InlineData("<?xml version='1.0' encoding='UTF-16'?>", "a")]
    [InlineData("<?xml version='1.0' encoding='UTF-8'?>", "\u00E9")]
    [InlineData("<?xml version='1.0' encoding='US-ASCII'?>", "\u00E9")]
    [InlineData("<?xml version='1.0' encoding='ISO-8859-1'?>", "\u0080")]
    [InlineData("\u00EF\u00BB\u00BF<?xml version='1.0' encoding='windows-1252'?>", "\u00C3\u00A9")]
    public void Sanitize_WithWrongDeclaration_NamesTheRightOne(string declaration, string text)
    {
        var bytes = Encoding.Latin1.GetBytes($"{declaration}<svg><text>{text}</text></svg>");

        var error = SvgSanitizer.Sanitize(bytes, BytesMax).Error;

        Assert.Equal(ConversionFailure.Damaged, error?.Failure);
        Assert.Contains("<?xml version='1.0' encoding='UTF-8'?>", error!.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Sanitize_WithWhiteSpaceBeforeTheDeclaration_Succeeds() =>
        Assert.Null(GetFailure([.. "\r\n  <?xml version='1.0'?><svg/>"u8]));

    [Theory]
    [InlineData("<?xml version='1.0' encoding='utf8'?><svg/>", "'utf8'")]
    [InlineData("\n\n<svg>&nbsp;</svg>", "'nbsp'. Line 3")]
    public void Sanitize_WithInvalidXml_NamesTheCause(string text, string cause)
    {
        var error = SvgSanitizer.Sanitize(Encoding.UTF8.GetBytes(text), BytesMax).Error;

        Assert.Contains(cause, error!.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Sanitize_BeyondALimit_Fails()
    {
        var defaults = $"<!DOCTYPE svg [<!ATTLIST g id CDATA '{Repeat("a", 1000)}'>]><svg>{Repeat("<g/>", 1000)}</svg>";

        Assert.Equal(ConversionFailure.TooManyBytes, GetFailure(Compress(Svg(new string(' ', BytesMax)))));
        Assert.Equal(ConversionFailure.TooManyBytes, GetFailure(Encoding.UTF8.GetBytes(defaults)));
        Assert.Equal(ConversionFailure.UnsupportedFormat, GetFailure(Svg(Repeat("<g>", 300) + Repeat("</g>", 300))));
    }

    [Fact]
    public void Sanitize_WhenTruncated_IsDamaged()
    {
        Assert.Equal(ConversionFailure.Damaged, GetFailure(Svg("<g/>")[..^6]));
        Assert.Equal(ConversionFailure.Damaged, GetFailure(Compress(Svg("<g/>"))[..^14]));
    }

    [Fact]
    public void Probe_WithGzip_AcceptsOnlySvg()
    {
        Assert.Equal(new(ImageFormat.Svg, 96, 9), HeaderProbe.Read(Compress(Svg(""))).Value);
        Assert.Equal(ProbeFailure.UnsupportedFormat, HeaderProbe.Read(Compress(Compress(Svg("")))).Error?.Failure);
    }

    [Fact]
    public void Sanitize_WithMutatedSeeds_KeepsTheInvariants()
    {
        var random = new Random(1);
        foreach (var seed in Corpus.FuzzSeeds("svg"))
        {
            Assert.Null(Record.Exception(() => SvgInvariants.Check(seed)));
            for (var i = 0; i < 1000; i++)
            {
                var (at, from) = (random.Next(seed.Length), random.Next(seed.Length));
                var inserted = seed.Skip(from).Take(random.Next(8));
                byte[] mutated = [.. seed[..at], .. inserted, .. seed.Skip(at + random.Next(3))];

                var error = Record.Exception(() => SvgInvariants.Check(mutated));

                Assert.True(error is null, $"{error}\n{Encoding.Latin1.GetString(mutated)}");
            }
        }
    }

    private static ConversionFailure? GetFailure(byte[] bytes) => SvgSanitizer.Sanitize(bytes, BytesMax).Error?.Failure;

    private static string Repeat(string text, int count) => string.Concat(Enumerable.Repeat(text, count));

    private static byte[] Svg(string content) =>
        Encoding.UTF8.GetBytes($"<svg xmlns='http://www.w3.org/2000/svg' width='1in' height='9'>{content}</svg>");

    private static byte[] Compress(byte[] bytes)
    {
        using var file = new MemoryStream();
        using (var gzip = new GZipStream(file, CompressionLevel.Fastest)) gzip.Write(bytes);
        return file.ToArray();
    }
}
