using System.Collections.Frozen;

namespace Millrace.Urls.Imgproxy;

/// <summary>Finds options by any of their names, without making a text of them.</summary>
internal sealed class OptionCatalogue(IReadOnlyList<PictureOption> all)
{
    private readonly FrozenDictionary<string, PictureOption>.AlternateLookup<ReadOnlySpan<char>> _byName =
        all.SelectMany(option => option.ShortNames.Prepend(option.Name), (option, name) => (option, name))
            .ToFrozenDictionary(each => each.name, each => each.option, StringComparer.Ordinal)
            .GetAlternateLookup<ReadOnlySpan<char>>();

    /// <summary>The option of a name, which is case-sensitive; null: there is none.</summary>
    public PictureOption? Find(ReadOnlySpan<char> name) => _byName.TryGetValue(name, out var option) ? option : null;
}
