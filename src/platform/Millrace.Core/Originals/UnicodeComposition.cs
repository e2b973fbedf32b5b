using System.Buffers;
using System.Globalization;
using System.Text;

namespace Millrace.Core.Originals;

/// <summary>
/// Converts text to Unicode Normalization Form C or D (UAX #15). Millrace runs without ICU, where
/// <see cref="string.Normalize()"/> returns every text unchanged.
/// </summary>
internal sealed class UnicodeComposition
{
    // A Hangul syllable is computed from a leading consonant, a vowel and an optional trailing consonant.
    private const int FirstSyllable = 0xAC00, FirstLead = 0x1100, FirstVowel = 0x1161, NoTrail = 0x11A7;
    private const int Leads = 19, Vowels = 21, Trails = 28;

    private readonly Dictionary<int, int> _classes = [];
    private readonly Dictionary<int, int[]> _decompositions = [];
    private readonly Dictionary<(int Left, int Right), int> _compositions = [];

    private UnicodeComposition()
    {
        using var table = new StreamReader(GetType().Assembly.GetManifestResourceStream(nameof(UnicodeComposition))!);
        var lines = table.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries).Where(line => line[0] != '#');
        foreach (var entry in lines.SelectMany(line => line.Split(' ')))
            Load(entry[0], Array.ConvertAll(entry[2..].Split(','), ParseHex));
    }

    public static UnicodeComposition Instance => field ??= new();

    /// <summary>Returns the NFC or NFD form of a text, or the text itself if it has an unpaired surrogate.</summary>
    public string Normalize(string text, bool composes)
    {
        var codes = new List<int>(text.Length);
        for (var rest = text.AsSpan(); !rest.IsEmpty;)
        {
            if (Rune.DecodeFromUtf16(rest, out var rune, out var length) != OperationStatus.Done) return text;
            Decompose(rune.Value, codes);
            rest = rest[length..];
        }
        var sorted = SortMarks(codes);
        return string.Concat((composes ? Compose(sorted) : sorted).Select(char.ConvertFromUtf32));
    }

    private static int ParseHex(string text) => int.Parse(text, NumberStyles.HexNumber, CultureInfo.InvariantCulture);

    private void Load(char kind, int[] numbers)
    {
        if (kind == 'c')
        {
            for (var code = numbers[0]; code <= numbers[1]; code++) _classes[code] = numbers[2];
            return;
        }
        _decompositions[numbers[0]] = numbers[1..];
        if (kind == 'p') _compositions[(numbers[1], numbers[2])] = numbers[0];
    }

    private int GetClass(int code) => _classes.GetValueOrDefault(code);

    private void Decompose(int code, List<int> codes)
    {
        if (code - FirstSyllable is >= 0 and < Leads * Vowels * Trails and var syllable)
        {
            codes.AddRange(FirstLead + (syllable / Trails / Vowels), FirstVowel + (syllable / Trails % Vowels));
            if (syllable % Trails > 0) codes.Add(NoTrail + (syllable % Trails));
            return;
        }
        if (!_decompositions.TryGetValue(code, out var parts)) codes.Add(code);
        foreach (var part in parts ?? []) Decompose(part, codes);
    }

    // Sorts each run of combining marks by class. The sort is stable, and a starter (class 0) begins a new run.
    private IEnumerable<int> SortMarks(List<int> codes)
    {
        var run = 0;
        return codes.Select(code => (Code: code, Class: GetClass(code)))
            .Select(each => (Run: each.Class == 0 ? ++run : run, each.Code, each.Class))
            .OrderBy(each => (each.Run, each.Class))
            .Select(each => each.Code);
    }

    private List<int> Compose(IEnumerable<int> sorted)
    {
        var result = new List<int>();
        var starter = -1;
        foreach (var code in sorted)
        {
            var combiningClass = GetClass(code);
            var isReachable = starter >= 0 && (starter == result.Count - 1 || GetClass(result[^1]) < combiningClass);
            if (isReachable && FindComposite(result[starter], code) is { } composite)
            {
                result[starter] = composite;
                continue;
            }
            if (combiningClass == 0) starter = result.Count;
            result.Add(code);
        }
        return result;
    }

    private int? FindComposite(int left, int right)
    {
        if ((uint)(left - FirstLead) < Leads && (uint)(right - FirstVowel) < Vowels)
            return FirstSyllable + ((((left - FirstLead) * Vowels) + right - FirstVowel) * Trails);
        var syllable = (uint)(left - FirstSyllable);
        if (syllable < Leads * Vowels * Trails && syllable % Trails == 0 && (uint)(right - NoTrail - 1) < Trails - 1)
            return left + right - NoTrail;
        return _compositions.TryGetValue((left, right), out var composite) ? composite : null;
    }
}
