using System.Net;
using System.Security.Cryptography;
using System.Text;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Tests.Http.Uploads;

public sealed class MultipartTests
{
    private static readonly byte[] Picture = FakeImages.Png();
    private static readonly byte[] Mark = FakeImages.Png(8, 8);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Form_WithFileAndWatermark_ReachesConverterUnchanged(bool watermarkFirst)
    {
        var (source, mark, transform) = (Array.Empty<byte>(), Array.Empty<byte>(), "");
        await using var server = await EdgeServer.StartAsync(Look);
        (string, byte[])[] fields = [("file", Picture), ("watermark", Mark)];

        var response = await server.ConvertAsync(
            "?width=20&watermark=upload", FakeImages.Form(watermarkFirst ? [.. fields.Reverse()] : fields));

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        Assert.Equal(Picture, source);
        Assert.Equal(Mark, mark);
        Assert.Contains("sha256:" + ComputeHash(Mark), Uri.UnescapeDataString(transform), StringComparison.Ordinal);

        Task<ConversionOutcome> Look(ConversionRequest request, CancellationToken cancellationToken)
        {
            cancellationToken.ThrowIfCancellationRequested();
            (source, mark) = (request.Source.ToArray(), request.Watermark.ToArray());
            transform = request.Transform.ToString();
            return Task.FromResult(Converters.Success(request));
        }
    }

    [Fact]
    public async Task Form_WithOnlyFile_Converts()
    {
        await using var server = await EdgeServer.StartAsync();

        var response = await server.ConvertAsync("?width=20", FakeImages.Form(("file", Picture)));

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
    }

    [Fact]
    public async Task Form_WithLargeFile_ReachesConverterInFull()
    {
        var length = 0;
        await using var server = await EdgeServer.StartAsync((request, _) =>
        {
            length = request.Source.Length;
            return Task.FromResult(Converters.Success(request));
        });

        await server.ConvertAsync("", FakeImages.Form(("file", FakeImages.Png(bytes: 4_000_000))));

        Assert.Equal(4_000_000, length);
    }

    [Theory]
    [InlineData("The field 'file' is missing", "watermark")]
    [InlineData("The field 'file' occurs more than once", "file", "file")]
    [InlineData("The field 'watermark' occurs more than once", "watermark", "file", "watermark")]
    [InlineData("Unknown form field 'other'", "file", "other")]
    public async Task Form_WithInvalidFields_Returns400WithFieldName(string found, params string[] fields)
    {
        await using var server = await EdgeServer.StartAsync();
        var form = FakeImages.Form([.. fields.Select(f => (f, Picture))]);

        var response = await server.ConvertAsync("", form);

        var problem = await response.ProblemAsync(400, "bad-multipart");
        Assert.StartsWith(found, problem.Detail(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("multipart/form-data", "--x\r\n\r\n")]
    [InlineData("multipart/form-data; boundary=x", "no boundary anywhere")]
    [InlineData("multipart/form-data; boundary=x", "--x\r\nContent-Disposition: form-data; name=file\r\n\r\nabc")]
    [InlineData("multipart/form-data; boundary=x", "--x\r\nContent-Disposition: form-data\r\n\r\nabc\r\n--x--\r\n")]
    [InlineData("multipart/form-data; boundary=x", "--x\r\nbroken header\r\n\r\nabc\r\n--x--\r\n")]
    public async Task Form_WithInvalidFraming_Returns400(string type, string body)
    {
        await using var server = await EdgeServer.StartAsync();

        var response = await server.ConvertAsync("", FakeImages.Body(Encoding.ASCII.GetBytes(body), type));

        await response.ProblemAsync(400, "bad-multipart");
    }

    [Fact]
    public async Task Form_WhenFileExceedsLimit_Returns413()
    {
        await using var server = await EdgeServer.StartAsync(limits: new ImageLimits { BytesMax = 100_000 });

        var response = await server.ConvertAsync("", FakeImages.Form(("file", FakeImages.Png(bytes: 100_001))));

        await response.ProblemAsync(413, "too-many-bytes");
    }

    [Fact]
    public async Task Watermark_WhenSpecifiedByHash_MustMatchUpload()
    {
        await using var server = await EdgeServer.StartAsync();
        var form = () => FakeImages.Form(("file", Picture), ("watermark", Mark));

        var right = await server.ConvertAsync($"?watermark=sha256:{ComputeHash(Mark)}", form());
        var wrong = await server.ConvertAsync($"?watermark=sha256:{ComputeHash(Picture)}", form());

        Assert.Equal(HttpStatusCode.OK, right.StatusCode);
        await wrong.ProblemAsync(400, "watermark-mismatch");
    }

    [Fact]
    public async Task Watermark_WhenMissingOrUnused_Returns400WithAdvice()
    {
        await using var server = await EdgeServer.StartAsync();

        var raw = await server.ConvertAsync("?watermark=upload");
        var missing = await server.ConvertAsync("?watermark=upload", FakeImages.Form(("file", Picture)));
        var unasked = await server.ConvertAsync("", FakeImages.Form(("file", Picture), ("watermark", Mark)));

        Assert.Contains("multipart field named watermark",
            (await raw.ProblemAsync(400, "watermark-mismatch")).Detail(), StringComparison.Ordinal);
        await missing.ProblemAsync(400, "watermark-mismatch");
        await unasked.ProblemAsync(400, "watermark-mismatch");
    }

    [Fact]
    public async Task Watermark_DecompressionBomb_IsRejectedBeforeConversion()
    {
        await using var server = await EdgeServer.StartAsync();

        var response = await server.ConvertAsync(
            "?watermark=upload", FakeImages.Form(("file", Picture), ("watermark", FakeImages.Png(60_000, 60_000))));

        await response.ProblemAsync(422, "watermark-unreadable");
    }

    private static string ComputeHash(byte[] bytes) => System.Convert.ToHexStringLower(SHA256.HashData(bytes));
}
