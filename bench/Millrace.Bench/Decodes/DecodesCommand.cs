using System.CommandLine;
using Millrace.Bench.Kernels;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.KernelProtocol;
using Millrace.Imaging.Transforms;
using Millrace.Worker.Kernels;
using NetVips;

namespace Millrace.Bench.Decodes;

/// <summary>Measures the CPU time that a job saves when its transforms share one decode.</summary>
internal static class DecodesCommand
{
    private const int WholeRounds = 9;
    private const int BriefRounds = 3;
    private const int Width = 4000;
    private const int Height = 3000;

    private static readonly Option<int?> Rounds =
        BenchOptions.CreateCountOption(
            "--rounds", "Number of rounds; each runs the job both ways", WholeRounds, BriefRounds);

    /// <summary>Typical jobs: page sizes, a srcset, similar sizes, and one size in several formats.</summary>
    private static readonly (string Name, string[] Transforms)[] Jobs =
    [
        ("200, 800, 2000 wide", Webp(200, 800, 2000)),
        ("320, 640, 1280 wide", Webp(320, 640, 1280)),
        ("200, 300, 400 wide", Webp(200, 300, 400)),
        ("400 wide as WebP, JPEG, AVIF", Formats(400)),
        ("1200 wide as WebP, JPEG, AVIF", Formats(1200)),
    ];

    public static Command Create()
    {
        const string Text = "Compare the CPU time of three transforms of a photo with separate and shared decodes.";
        var command = new Command("decodes", Text) { Rounds };
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var rounds = BenchOptions.Get(parsed, Rounds, WholeRounds, BriefRounds);
        var paths = new BenchPaths(BenchOptions.GetRoot(parsed));
        BenchOptions.PrintTitle("Decodes", $"decodes --rounds {rounds}");
        (NetVips.NetVips.Concurrency, Cache.Max) = (1, 0);
        using var photo = Enlarged(Photo.Jpegs(paths)[0].Bytes);
        Console.Out.WriteLine(
            $"One native kernel and a {Width} × {Height} photo. Times are the kernel's mean CPU time per job. "
            + "Separate: one request per transform. Shared: transforms grouped as a worker groups them.\n");
        var table = new Table("source", "job", "requests", "ms separate", "ms shared", "saved", "identical");
        await using var kernel = await BenchKernel.StartAsync(
            paths.NativeKernel, TimeProvider.System, cancellationToken);
        foreach (var (format, source) in Sources(photo))
        {
            foreach (var (name, transforms) in Jobs)
            {
                var cells = await CompareAsync(kernel, source, transforms, rounds);
                table.Add([format.Name(), name, .. cells]);
            }
        }
        table.Print();
    }

    private static async Task<object[]> CompareAsync(
        KernelProcess kernel, byte[] source, string[] transforms, int rounds)
    {
        Transform?[] job = [.. transforms.Select(text => TransformParser.Parse(text).Value?.Transform)];
        var apart = job.Select(transform => new ConversionRequest(source, transform!)).ToList();
        var shared = CreateSharedRequests(source, job);
        var isSame = await IsSameAsync(kernel, apart, shared);
        var (msApart, msShared) = (0.0, 0.0);
        for (var round = 0; round < rounds; round++)
        {
            msApart += await CpuAsync(kernel, apart) / rounds;
            msShared += await CpuAsync(kernel, shared) / rounds;
        }
        var saved = $"{100 * (1 - (msShared / msApart)):0} %";
        return [shared.Count, msApart, msShared, saved, isSame ? "yes" : "**no**"];
    }

    /// <summary>Groups the transforms into kernel requests in the same way as a worker.</summary>
    private static List<ConversionRequest> CreateSharedRequests(byte[] source, Transform?[] job)
    {
        var header = HeaderProbe.Read(source).Value!;
        var requests = new List<ConversionRequest>();
        for (var number = 0; number < job.Length; number++)
        {
            if (job[number] is not { } transform) continue;
            var with = SharedDecode.FindCompatible(header, job, number);
            requests.Add(new(source, transform) { Further = [.. with.Select(other => job[other]!)] });
            foreach (var other in with) job[other] = null;
        }
        return requests;
    }

    private static async Task<double> CpuAsync(KernelProcess kernel, IReadOnlyList<ConversionRequest> requests)
    {
        var before = ProcessStats.Read(kernel.ProcessId)!.Own;
        await ResultsAsync(kernel, requests);
        return (ProcessStats.Read(kernel.ProcessId)!.Own - before).TotalMilliseconds;
    }

    private static async Task<bool> IsSameAsync(
        KernelProcess kernel, IReadOnlyList<ConversionRequest> apart, IReadOnlyList<ConversionRequest> shared)
    {
        var one = await ResultsAsync(kernel, apart);
        var other = await ResultsAsync(kernel, shared);
        return one.Count == other.Count && one.All(result => other[result.Key].AsSpan().SequenceEqual(result.Value));
    }

    private static async Task<Dictionary<Transform, byte[]>> ResultsAsync(
        KernelProcess kernel, IReadOnlyList<ConversionRequest> requests)
    {
        var results = new Dictionary<Transform, byte[]>();
        foreach (var request in requests)
        {
            var answer = await kernel.ConvertAsync(request);
            IEnumerable<ConversionOutcome> outcomes = [answer.Outcome!, .. answer.Further];
            foreach (var (transform, outcome) in request.Further.Prepend(request.Transform).Zip(outcomes))
            {
                using var image = outcome.Image ?? throw new InvalidOperationException(outcome.Reason);
                results[transform] = image.Bytes.ToArray();
            }
        }
        return results;
    }

    private static Image Enlarged(byte[] jpeg)
    {
        using var small = Image.NewFromBuffer(jpeg);
        using var large = small.ThumbnailImage(Width, height: Height, size: Enums.Size.Force, noRotate: true);
        return large.CopyMemory();
    }

    private static IEnumerable<(ImageFormat, byte[])> Sources(Image photo) =>
    [
        (ImageFormat.Jpeg, photo.JpegsaveBuffer(q: 85)),
        (ImageFormat.Png, photo.PngsaveBuffer()),
        (ImageFormat.Webp, photo.WebpsaveBuffer(q: 85)),
        (ImageFormat.Avif, photo.HeifsaveBuffer(q: 60, compression: Enums.ForeignHeifCompression.Av1, effort: 1)),
    ];

    private static string[] Webp(params int[] widths) => [.. widths.Select(width => $"width={width}&format=webp")];

    private static string[] Formats(int width) =>
        [$"width={width}&format=webp", $"width={width}&format=jpeg", $"width={width}&format=avif"];
}
