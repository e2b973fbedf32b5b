using Millrace.Hosting.Configuration;
using Millrace.Imaging.Formats;
using Millrace.Imaging.KernelProtocol;
using Millrace.Worker;
using Millrace.Worker.Kernels;
using Millrace.Worker.Pool;

namespace Millrace.Doctor;

/// <summary>Checks that a kernel starts in its sandbox and converts its warm-up image.</summary>
internal static class KernelDiagnostics
{
    /// <summary>Starts a kernel, reports its supported formats and stops it.</summary>
    public static async Task<Finding> RunAsync(CancellationToken cancellationToken)
    {
        var builder = Settings.CreateBuilder();
        builder.Logging.ClearProviders();
        builder.Configuration.AddInMemoryCollection([new("Worker:Pool:Kernels", "1")]);
        Settings.AddLimits(builder.Services);
        builder.Services.AddKernelPool();
        await using var app = builder.Build();
        var pool = app.Services.GetRequiredService<KernelPool>();
        try
        {
            await pool.StartAsync(cancellationToken);
            var text = $"{pool.Build} converts images and is fully sandboxed{DescribeFormats([pool.Build])}"
                + DescribeAccelerators(pool.Build) + DescribeFonts(pool.Build) + DescribeFaces(pool.Build);
            if (app.Services.GetRequiredService<ImageLimits>().AllowVideo
                && !KernelBuild.GetInputFormats([pool.Build]).Contains(ImageFormat.Mp4))
            {
                return Finding.Warning(
                    "kernel",
                    $"Limits:AllowVideo is set, but FFmpeg is missing or unusable: {KernelBuild.InstallVideo}. "
                    + string.Join(' ', pool.CodecProblems.Append($"Otherwise, {text}")));
            }
            return pool.CodecProblems.Count == 0
                ? Finding.Ok("kernel", text)
                : Finding.Warning("kernel", $"{string.Join(' ', pool.CodecProblems)} Otherwise, {text}");
        }
        catch (KernelStartException exception)
        {
            return Finding.Error("kernel", exception.Message);
        }
        finally
        {
            await pool.StopAsync(CancellationToken.None);
        }
    }

    private static string DescribeFormats(IReadOnlyList<string> builds)
    {
        var (read, written) = (KernelBuild.GetInputFormats(builds), KernelBuild.GetOutputFormats(builds));
        var missing = ImageFormats.All.Except(read)
            .Select(format => $"; to read {format.Title()}: {KernelBuild.GetDecoderInstallCommand(format)}")
            .Concat(ImageFormats.OutputFormats.Except(written)
                .Select(format => $"; to write {format.Title()}: {KernelBuild.GetEncoderInstallCommand(format)}"));
        return $"; reads {JoinTitles(read)}; writes {JoinTitles(written)}{string.Concat(missing)}";
    }

    private static string DescribeAccelerators(string build)
    {
        var missing = OptionalCodec.All
            .Where(codec => codec.IsAccelerator && !build.Contains(codec.Library, StringComparison.Ordinal))
            .Select(codec => $"; for faster {codec.Format.Title()} {(codec.IsEncoder ? "output" : "input")}, install "
                + codec.Library + (codec.OldestVersion is { } version ? $" {version} or later" : ""));
        return string.Concat(missing);
    }

    private static string DescribeFonts(string build)
    {
        if (build.Contains(KernelBuild.GetFontsToken(null), StringComparison.Ordinal))
            return "; to draw text: apt-get install fontconfig-config fonts-dejavu-core";
        var wrapsThai = build.Contains(KernelBuild.ThaiToken, StringComparison.Ordinal);
        return wrapsThai ? "" : "; to wrap Thai between words: apt-get install libthai0";
    }

    private static string DescribeFaces(string build) =>
        build.Contains(KernelBuild.NoFacesToken, StringComparison.Ordinal)
            ? $"; to detect faces: {KernelBuild.FaceModelAdvice}"
            : "; detects faces";

    private static string JoinTitles(IEnumerable<ImageFormat> formats) =>
        string.Join(", ", formats.Select(ImageFormats.Title));
}
