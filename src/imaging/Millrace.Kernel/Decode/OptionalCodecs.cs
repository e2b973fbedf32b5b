using System.Diagnostics.CodeAnalysis;
using Millrace.Imaging.Formats;
using Millrace.Imaging.KernelProtocol;

namespace Millrace.Kernel.Decode;

/// <summary>Loads the optional codecs at startup, and records which of them are installed but do not work.</summary>
internal static class OptionalCodecs
{
    private const int ReasonLengthMax = 200;

    private static readonly List<(OptionalCodec Codec, string Reason)> Faults = [];
    private static readonly List<OptionalCodec> Confirmed = [];

    /// <summary>The accelerators that are installed and have passed their tests.</summary>
    public static IReadOnlyList<OptionalCodec> Accelerators => Confirmed;

    /// <summary>One sentence for the operator about each disabled codec.</summary>
    public static IReadOnlyList<string> Problems =>
        [.. Faults.Select(fault => $"{fault.Codec.Name} is disabled: {fault.Reason}")];

    /// <summary>Returns whether a codec has failed. A failed decoder also disables the format's encoder.</summary>
    public static bool IsDisabled(ImageFormat format, bool isEncoder) =>
        Faults.Exists(fault =>
            fault.Codec.Format == format && !fault.Codec.IsAccelerator && (isEncoder || !fault.Codec.IsEncoder));

    /// <summary>Returns whether an accelerator is installed and has passed its test.</summary>
    public static bool IsWorking(OptionalCodec accelerator) => Confirmed.Contains(accelerator);

    /// <summary>Records that an accelerator has passed its test.</summary>
    public static void Confirm(OptionalCodec accelerator) => Confirmed.Add(accelerator);

    /// <summary>Loads and tests a codec, and disables it if that fails now or has crashed an earlier kernel.</summary>
    /// <param name="announce">Tells the worker which codec is responsible if the process crashes.</param>
    [SuppressMessage("Design", "CA1031", Justification = "A broken library can cause any exception.")]
    public static void Load(OptionalCodec codec, Action<OptionalCodec?> announce, Action loadAndTest)
    {
        if (IsDisabled(codec.Format, codec.IsEncoder)) return;
        var skipped = Environment.GetEnvironmentVariable(OptionalCodec.SkipVariable) ?? "";
        if (skipped.Split(',').Contains(codec.Name))
        {
            Faults.Add((codec, $"{codec.Library} crashed or hung when it was tested."));
            return;
        }
        announce(codec);
        try
        {
            loadAndTest();
        }
        catch (Exception exception)
        {
            var detail = exception.Message.ReplaceLineEndings(" ").Trim();
            // The runtime's message about a library that cannot be loaded ends with the cause.
            if (detail.Length > ReasonLengthMax) detail = "…" + detail[^ReasonLengthMax..];
            Faults.Add((codec, $"{codec.Library} cannot be used. {detail}"));
        }
        announce(null);
    }
}
