using Millrace.Imaging.Conversions;
using Millrace.Kernel.Tests.Samples;
using Millrace.Testing;
using Millrace.Worker.Kernels;

namespace Millrace.Kernel.Tests.Sharing;

/// <summary>Tests that results from a shared decode are byte-identical to the results of separate requests.</summary>
public sealed class SharedDecodeTests
{
    private static readonly string[][] Jobs =
    [
        ["width=300&format=webp", "width=300&format=jpeg", "width=280&height=280&fit=cover&format=png"],
        ["width=300&format=jpeg", "width=300&format=jpeg&rotate=90&metadata=keep", "width=250&color=keep&format=png"],
        ["width=300&format=jpeg", "width=300&rotate=90&thumbnail=true", "width=250&thumbnail=true&format=png"],

        // These transforms gain nothing from sharing, but the results must still be identical.
        ["width=100&format=png", "width=900&enlarge=true&format=jpeg", "trim=10&width=90&format=png"],
    ];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public static TheoryData<string> Photos() =>
    [
        .. TestFiles.Photos,
        "other/kodak8.png", "other/kodak23.png", "other/seeding.avif", "other/seeding.webp", "other/sunset.webp",
    ];

    [Theory]
    [MemberData(nameof(Photos))]
    [Trait("Length", "long")]
    public Task SharedDecode_WithAnyPhotograph_MatchesSeparateRequests(string photo) =>
        AssertSameAsync(TestFiles.Photo(photo));

    [Theory]
    [InlineData("format=png&extend=true&width=700&height=700&fit=contain&background=ff000080")]
    [InlineData("format=avif&width=700")]
    [InlineData("format=tiff&width=700")]
    [InlineData("format=gif&width=700")]
    public async Task SharedDecode_WithOtherSources_MatchesSeparateRequests(string made)
    {
        await using var kernel = await StartAsync();
        var source = await ConvertSeparatelyAsync(kernel, TestFiles.Photo("p16-fossa.jpg"), made);

        await AssertSameAsync(source);
    }

    [Fact]
    public async Task SharedDecode_WithTruncatedPhotograph_MatchesSeparateRequests()
    {
        var photo = TestFiles.Photo("p16-fossa.jpg");

        await AssertSameAsync(photo[..(photo.Length * 9 / 10)], failure: ConversionFailure.Damaged);
    }

    // The decoders report neither kind of damage as an error.
    [Fact]
    public async Task SharedDecode_WithDamageAtTheEnd_MatchesSeparateRequests()
    {
        const ConversionFailure Failure = ConversionFailure.Damaged;
        var picture = Raster.Noise(128, 128);
        string[][] jobs = [["width=100&format=png&resampling=cubic", "width=90&format=png&resampling=cubic"]];

        await AssertSameAsync(picture.Encode(ImageMagick.MagickFormat.Jpeg)[..^20], jobs, Failure);
        await AssertSameAsync(TiffFile.CreateStreamable(picture, isTiled: true)[..^20], jobs, Failure);
    }

    // Only blurring finds the small face, and a rotation adds a second search.
    [Fact]
    [Trait("Suite", "engines")]
    public async Task SharedDecode_WithFaces_MatchesSeparateRequests()
    {
        const string Crop = "fit=cover&gravity=face";
        await using var kernel = await StartAsync();
        var drawing = Portraits.Svg(1_500, 900, (200, 190, 170), (1_000, 120, 30));
        var source = await ConvertSeparatelyAsync(kernel, drawing, "format=jpeg");

        await AssertSameAsync(source, [
            [
                $"width=100&height=200&{Crop}", "width=900&blur-faces=9", $"width=400&height=800&{Crop}",
                $"width=200&height=100&rotate=90&{Crop}",
            ],
        ]);
    }

    // Unless a failure is given, every conversion must succeed.
    private static async Task AssertSameAsync(byte[] source, string[][]? jobs = null, ConversionFailure? failure = null)
    {
        await using var kernel = await StartAsync();
        foreach (var job in jobs ?? Jobs)
        {
            var request = TestKernel.Request(source, job[0]) with
            {
                Further = [.. job[1..].Select(TestKernel.Transform)],
            };
            var answer = await kernel.ConvertAsync(request);

            Assert.Null(answer.Death);
            Assert.Equal(job.Length - 1, answer.Further!.Count);
            foreach (var (outcome, transform) in answer.Further.Prepend(answer.Outcome!).Zip(job))
            {
                var alone = (await kernel.ConvertAsync(TestKernel.Request(source, transform))).Outcome!;
                Assert.Equal((transform, failure, failure), (transform, alone.Failure, outcome.Failure));
                if (failure is not null) continue;
                Assert.True(GetBytes(alone).SequenceEqual(GetBytes(outcome)), $"{transform}: the results differ.");
            }
        }
    }

    private static Task<KernelProcess> StartAsync() =>
        TestKernel.StartAsync(TestFiles.ProductionKernel, Cancel, faults: null);

    private static async Task<byte[]> ConvertSeparatelyAsync(KernelProcess kernel, byte[] source, string transform) =>
        GetBytes((await kernel.ConvertAsync(TestKernel.Request(source, transform))).Outcome!);

    private static byte[] GetBytes(ConversionOutcome outcome)
    {
        using var image = outcome.Image;
        Assert.True(image is not null, outcome.Reason);
        return image.Bytes.ToArray();
    }
}
