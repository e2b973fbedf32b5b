using Millrace.Core.Identity;

namespace Millrace.Edge.Delivery.Sources;

/// <summary>A source that a URL names.</summary>
/// <param name="Tenant">Whose URL it is.</param>
/// <param name="Source">Absolute, as the URL has it.</param>
/// <param name="Listed">The sources that the tenant may name; null: those of the server's own settings.</param>
internal sealed record SourceRequest(string Tenant, string Source, IReadOnlyList<AllowedSource>? Listed)
{
    /// <summary>Folders of the operator's own stores that the tenant may name; null: none.</summary>
    public IReadOnlyList<string>? Originals { get; init; }

    /// <summary>
    /// Whether a URL may be fetched, the source itself or what it was redirected to; null: see settings.
    /// </summary>
    public Func<Uri, bool>? Allows { get; init; }
}
