using System.Collections.Frozen;

namespace Millrace.Urls.Imgproxy;

/// <summary>Looks up URL options by long or short name without allocating a string.</summary>
internal sealed class OptionLookup(IReadOnlyList<UrlOption> all)
{
    private readonly FrozenDictionary<string, UrlOption>.AlternateLookup<ReadOnlySpan<char>> _byName =
        all.SelectMany(option => option.ShortNames.Prepend(option.Name), (option, name) => (option, name))
            .ToFrozenDictionary(each => each.name, each => each.option, StringComparer.Ordinal)
            .GetAlternateLookup<ReadOnlySpan<char>>();

    /// <summary>Finds an option by its case-sensitive name. Returns null if the name is unknown.</summary>
    public UrlOption? Find(ReadOnlySpan<char> name) => _byName.TryGetValue(name, out var option) ? option : null;
}
