using System.ComponentModel;
using Millrace.Core.Identity;

namespace Millrace.Management.Tenants;

/// <summary>The directories in the operator's storage from which a tenant may load source images.</summary>
internal sealed record OriginalsForm
{
    [Description("Source image directories (at most 20). Each must have the form "
        + SourceDirectories.FormatDescription + ".")]
    public required IReadOnlyList<string> Originals { get; init; }
}
