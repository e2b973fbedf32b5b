using System.Globalization;
using System.Text;
using System.Text.Json;
using Millrace.Core.Originals;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Commands.Tests.StoredOriginals;

/// <summary>Compares the normalization of paths with that of ICU, which Node.js includes.</summary>
public sealed class NormalizationTests
{
    // Returns null for a text with a character that is newer than the oracle's version of Unicode.
    private const string Oracle = """
        const fs = require("fs");
        const forms = text => /\p{Cn}/u.test(text) ? null : [text, text.normalize("NFD"), text.normalize("NFC")];
        fs.writeFileSync(process.argv[1], JSON.stringify(JSON.parse(fs.readFileSync(process.argv[1])).map(forms)));
        """;

    [Fact]
    public async Task Normalize_AgreesWithIcu_ForEveryCharacterAndForRandomSequences()
    {
        var characters = await AskOracleAsync(Enumerable.Range(0, 0x30000).Where(Rune.IsValid)
            .Where(code => CharUnicodeInfo.GetUnicodeCategory(code) != UnicodeCategory.OtherNotAssigned)
            .Select(char.ConvertFromUtf32));
        string[] decomposed = [.. characters.Where(each => each[0] != each[1]).Select(each => each[1])];
        string[] marks = [.. characters.Select(each => each[0])
            .Where(text => CharUnicodeInfo.GetUnicodeCategory(text, 0)
                is UnicodeCategory.NonSpacingMark or UnicodeCategory.SpacingCombiningMark)];
        string[] parts = [.. decomposed.SelectMany(text => text.EnumerateRunes()).Select(rune => $"{rune}")];
        string[][] pools = [[.. decomposed.Where(text => text[0] is < '\u1100' or > '\u11FF')], marks, parts];
        var random = new Random(1);
        var sequences = await AskOracleAsync(Enumerable.Range(0, 30_000)
            .Select(_ => string.Concat(random.GetItems(pools, 5).Select(pool => pool[random.Next(pool.Length)])))
            .Concat(marks.Select(mark => $"a\u0315{mark}\u0323\u0301")));

        Assert.True(decomposed.Length > 13_000 && sequences.Count > 30_000);
        Assert.Empty(characters.Concat(sequences)
            .Where(forms => forms.Any(
                form => (OriginalPath.Decompose(form), OriginalPath.Normalize(form)) != (forms[1], forms[2])))
            .Select(forms => JsonSerializer.Serialize(forms)).Take(5));
    }

    private static async Task<List<string[]>> AskOracleAsync(IEnumerable<string> texts)
    {
        using var folder = new TemporaryDirectory();
        var file = folder.Write("texts.json", JsonSerializer.SerializeToUtf8Bytes(texts));
        (await ChildProcess.RunAsync(new("node", ["-e", Oracle, file]))).EnsureSuccess("node");
        return [.. JsonSerializer.Deserialize<string[]?[]>(File.ReadAllBytes(file))!.OfType<string[]>()];
    }
}
