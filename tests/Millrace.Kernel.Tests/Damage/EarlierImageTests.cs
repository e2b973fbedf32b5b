using ImageMagick;
using Millrace.Kernel.Tests.Samples;
using Millrace.Testing;
using Millrace.Worker.Kernels;

namespace Millrace.Kernel.Tests.Damage;

/// <summary>A kernel reuses its memory for all tenants, so no result may depend on what that memory held.</summary>
[Trait("Suite", "engines")]
public sealed class EarlierImageTests(Kernels kernels)
{
    private static readonly string[] Formats =
    [
        "jpeg", "jpeg&progressive=true", "png", "webp", "webp&lossless=true", "avif", "heic", "jxl", "gif", "tiff",
        "bmp",
    ];

    // The first can take the fast path, and the second goes through libvips.
    private static readonly string[] Queries = ["width=90&format=jpeg", "format=bmp&on-damage=keep"];

    private static readonly Raster Photo = Raster.From(TestFiles.Photo("p2x-kodak5.jpg"));

    [Fact]
    public async Task IncompleteImage_NeverShowsAnEarlierImage()
    {
        var token = TestContext.Current.CancellationToken;
        await using var used = await TestKernel.StartAsync(TestFiles.ProductionKernel, token, faults: null);
        // glibc fills each allocation of this kernel with a pattern, so it has no earlier image.
        await using var unused = await TestKernel.StartThroughAsync(
            ["/usr/bin/env", "MALLOC_PERTURB_=165"], TestFiles.ProductionKernel, faults: null, token);
        var (differences, images) = (new List<string>(), 0);
        foreach (var format in Formats)
        {
            var (earlier, source) = (await EncodeAsync(0, format), await EncodeAsync(300, format));
            foreach (var (damaged, query) in from file in Damage(source) from query in Queries select (file, query))
            {
                Assert.NotEmpty(await ConvertAsync(used, earlier, query));

                var found = await ConvertAsync(used, damaged, query);

                var expected = await ConvertAsync(unused, damaged, query);
                if (!found.SequenceEqual(expected)) differences.Add($"{format}: {query}");
                if (found.Length > 0) images++;
            }
        }
        Assert.Empty(differences);
        Assert.True(images >= Formats.Length, $"Only {images} damaged files gave an image.");
    }

    // A download can stop early, or leave the end of a preallocated file unwritten.
    private static IEnumerable<byte[]> Damage(byte[] file)
    {
        foreach (var percent in (int[])[30, 60])
        {
            var start = file[..(file.Length * percent / 100)];
            yield return start;
            yield return [.. start, .. new byte[file.Length - start.Length]];
            yield return [.. start, .. Enumerable.Repeat(byte.MaxValue, file.Length - start.Length)];
        }
    }

    // Returns no bytes if the image is rejected.
    private static async Task<byte[]> ConvertAsync(KernelProcess kernel, byte[] source, string query)
    {
        var answer = await kernel.ConvertAsync(TestKernel.Request(source, query));
        Assert.Null(answer.Death);
        using var image = answer.Outcome!.Image;
        return image?.Bytes.ToArray() ?? [];
    }

    private async Task<byte[]> EncodeAsync(int left, string format) =>
        (await kernels.ConvertAsync(Photo.Crop(left, 100, 200, 140).Encode(MagickFormat.Png24), "format=" + format))
        .Bytes;
}
