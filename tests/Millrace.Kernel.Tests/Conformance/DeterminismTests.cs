using System.Diagnostics;
using System.Globalization;
using System.Numerics;
using System.Runtime.Versioning;
using System.Security.Cryptography;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;
using Millrace.Kernel.Tests.Samples;
using Millrace.Testing;
using Millrace.Worker.Kernels;

namespace Millrace.Kernel.Tests.Conformance;

/// <summary>A result has a strong ETag, so the same request must produce the same bytes in every kernel.</summary>
[SupportedOSPlatform("linux")]
[Trait("Suite", "engines")]
public sealed class DeterminismTests(Kernels kernels)
{
    private static readonly string[] Operations =
    [
        "colors=16&format=png", "width=30&height=30&fit=cover&gravity=smart&sharpen=1&blur=1",
        "watermark=text:Text&format=jpeg&effort=9", "max-bytes=900&format=webp", "metadata=keep&color=keep&format=avif",
        "metadata=keep&format=heic&lossless=true", "metadata=keep&format=jxl&lossless=true",
        "format=webp&lossless=true", "format=jpeg&or-format=png,webp&padding=3",
    ];

    [Fact]
    public async Task Convert_InAnyKernelAndOrder_ProducesTheSameBytes()
    {
        var requests = CreateRequests();

        // The shared kernels convert these requests concurrently, between the images of other tests.
        var shared = Task.WhenAll(requests.Select(async request =>
            Hash((await kernels.ConvertAsync(request.Source, request.Query)).Bytes)));
        var restarted = await ConvertInNewKernelAsync(requests);

        Assert.Empty(requests.Zip(await shared)
            .Where(each => restarted[each.First] != each.Second).Select(each => each.First.Name).ToList());
    }

    // The new kernel has one processor, and glibc fills its allocations with a pattern, which exposes uninitialized
    // bytes. It receives the requests in another order, and sometimes a damaged image in between.
    private static async Task<Dictionary<Request, string>> ConvertInNewKernelAsync(Request[] requests)
    {
        using var self = Process.GetCurrentProcess();
        var processor = BitOperations.TrailingZeroCount(self.ProcessorAffinity).ToString(CultureInfo.InvariantCulture);
        await using var kernel = await TestKernel.StartThroughAsync(
            ["/usr/bin/env", "MALLOC_PERTURB_=165", "/usr/bin/taskset", "--cpu-list", processor],
            TestFiles.ProductionKernel, faults: null, TestContext.Current.CancellationToken);
        var (random, shuffled) = (new Random(1), requests.ToArray());
        random.Shuffle(shuffled);
        var hashes = new Dictionary<Request, string>();
        foreach (var request in shuffled)
        {
            if (random.Next(4) == 0) await ConvertAsync(kernel, request.Source[..^(request.Source.Length / 4)], "");
            hashes[request] = await ConvertAsync(kernel, request.Source, request.Query);
        }
        return hashes;
    }

    private static async Task<string> ConvertAsync(KernelProcess kernel, byte[] source, string query)
    {
        var outcome = (await kernel.ConvertAsync(TestKernel.Request(source, query))).Outcome!;
        using var image = outcome.Image;
        return image is null ? outcome.Reason : Hash(image.Bytes.ToArray());
    }

    private static string Hash(byte[] bytes) => Convert.ToHexString(SHA256.HashData(bytes));

    // Converts every input format and every kind of animation to every output format, and every mode to its own output.
    private static Request[] CreateRequests()
    {
        var picture = Raster.Noise(45, 31);
        var sources = Modes.All.Select(mode => (Mode: mode, File: mode.Encode(picture))).ToList();
        var firsts = sources.DistinctBy(source => source.Mode.Format).ToList();
        Assert.Empty(ImageFormats.All.Except(firsts.Select(source => HeaderProbe.DetectFormat(source.File)!.Value)));
        var special = sources.Where(source => source.Mode.Name is "animation" or "disposal None" or "alpha").ToList();
        var conversions =
            from source in firsts.Concat(special)
            from format in ImageFormats.OutputFormats.Where(format => format != ImageFormat.Svg)
            select (source, Query: "width=37&format=" + format.Name());
        var operations =
            from source in special.Prepend(firsts[0]) from query in Operations select (source, Query: query);
        return
        [
            .. sources.Select(source => (source, Query: source.Mode.Transform)).Concat(conversions).Concat(operations)
                .Select(each => new Request(
                    $"{each.source.Mode.Format}, {each.source.Mode.Name}: {each.Query}", each.source.File, each.Query)),
        ];
    }

    private sealed record Request(string Name, byte[] Source, string Query);
}
