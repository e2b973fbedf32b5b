using System.Reflection;
using System.Runtime.CompilerServices;
using Millrace.Imaging.Formats;
using Millrace.Imaging.KernelProtocol;
using Millrace.Kernel.Conversion;
using Millrace.Kernel.Decode;
using Millrace.Kernel.Faces;
using Millrace.Kernel.Frames;
using Millrace.Kernel.Pixels;
using Millrace.Kernel.Sandbox;
using Millrace.Kernel.Typefaces;
using Millrace.Kernel.Video;

namespace Millrace.Kernel;

/// <summary>
/// Runs the kernel process: sets resource limits, warms up, enables the sandbox, sends the hello frame, and then
/// converts one image at a time until the socket closes.
/// </summary>
public static class KernelHost
{
    /// <summary>
    /// The environment variable that enables fault injection in the test build of the kernel. A production build exits
    /// if it is set.
    /// </summary>
    public const string FaultSwitch = "MILLRACE_KERNEL_FAULTS";

    /// <summary>The exit code for an invalid command line or environment (EX_USAGE in sysexits.h).</summary>
    public const int ExitUsage = 64;

    /// <summary>The exit code for a frame protocol violation by the worker (EX_PROTOCOL in sysexits.h).</summary>
    public const int ExitProtocol = 76;

    /// <summary>Runs a kernel on the socket at file descriptor 0 until the worker closes it.</summary>
    /// <param name="arguments">The output of <see cref="KernelSettings.ToArguments"/>.</param>
    /// <param name="onImage">
    /// A test hook that is called with each source image before conversion. Null in production.
    /// </param>
    /// <returns>0 if the worker closed the socket; otherwise an error exit code.</returns>
    public static int Run(string[] arguments, Action<ReadOnlyMemory<byte>>? onImage)
    {
        var settings = KernelSettings.Parse(arguments);
        if (settings is null)
        {
            return ReportUsageError(
                "invalid arguments. This program is started by millrace and cannot be run directly.");
        }
        if (onImage is null && Environment.GetEnvironmentVariable(FaultSwitch) is not null)
            return ReportUsageError($"fault injection is not available in a production build. Unset {FaultSwitch}.");

        var missing = KernelSandbox.ApplyLimits(settings);
        var channel = new FrameChannel();
        ParentWatch.Start();
        var converter = new Converter(settings.Limits) { VideoTime = settings.VideoTime };
        Load(settings, channel.Announce);
        missing.AddRange(KernelSandbox.Enable());
        channel.SendHello(new KernelHello(DescribeBuild(), missing) { CodecProblems = OptionalCodecs.Problems });
        return RequestLoop.Run(channel, converter, settings, onImage);
    }

    private static void Load(KernelSettings settings, Action<OptionalCodec?> announce)
    {
        // A managed kernel loads its assemblies by running all of its code.
        if (!settings.Formats.IsEmpty && !RuntimeFeature.IsDynamicCodeCompiled)
        {
            WarmUp.RunFor(settings.Formats, announce);
            return;
        }
        FontCache.Configure();
        InstalledFonts.Open();
        WarmUp.Run(announce, settings.Limits.AllowVideo);
        FontAccess.Redirect(hasPdfium: ExternalCodecs.CanRead(ImageFormat.Pdf));
    }

    private static string DescribeBuild()
    {
        var version = typeof(KernelHost).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>();
        return $"kernel {version?.InformationalVersion ?? "0"}; libvips "
            + $"{Vips.GetVersion()}{ExternalCodecs.DescribeBuild()}{Accelerators.DescribeBuild()}"
            + $"{VideoRequests.DescribeBuild()}; "
            + (FaceNetwork.IsInstalled ? "" : KernelBuild.NoFacesToken + "; ")
            + (ThaiWords.IsAvailable ? KernelBuild.ThaiToken + "; " : "")
            + KernelBuild.GetFontsToken(InstalledFonts.Fingerprint);
    }

    private static int ReportUsageError(string reason)
    {
        Console.Error.WriteLine("millrace kernel: " + reason);
        return ExitUsage;
    }
}
