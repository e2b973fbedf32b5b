namespace Millrace.Core.Poison;

/// <summary>Specifies how an image may be processed. The values are ordered from least to most restrictive.</summary>
public enum PoisonVerdict
{
    /// <summary>The image may be processed in any kernel.</summary>
    Clear,

    /// <summary>
    /// The image must be processed in isolation, in a new kernel that exits afterwards. Either the image has a strike,
    /// or its tenant has caused too many crashes with the same source and output formats.
    /// </summary>
    Suspect,

    /// <summary>
    /// The image has just crashed or hung several regular kernels. The conversion with the first strike is being
    /// repeated in isolation, and the others wait for its result.
    /// </summary>
    Unconfirmed,

    /// <summary>The image is rejected temporarily, because its conversion was interrupted again in isolation.</summary>
    Held,

    /// <summary>The image is rejected, because it crashed a kernel or exceeded a limit in isolation.</summary>
    Quarantined,
}
