using System.Text;

namespace Millrace.Imaging.Svg.Css;

/// <summary>A declaration, a statement such as <c>@import</c>, or a rule with a block.</summary>
/// <param name="Text">The text without comments. For a rule, the text before the block.</param>
/// <param name="Block">The content of a rule's block, or null if the item has no block.</param>
internal sealed record CssItem(string Text, List<CssItem>? Block = null)
{
    /// <summary>Whether the item is a list of selectors with a block.</summary>
    public bool IsStyleRule => Block is not null && Text[0] != '@';

    public override string ToString() => Block is null ? Text + ";" : $"{Text}{{{string.Concat(Block)}}}";
}

/// <summary>
/// Splits a style sheet or a style attribute into items in one pass. Items with an unterminated string or parenthesis
/// are dropped, and parsing stops at a block that is nested too deeply or after a million items.
/// </summary>
internal sealed class CssParser
{
    private const int DepthMax = 16;
    private const int ItemsMax = 1_000_000;

    private readonly string _text;
    private readonly StringBuilder _item = new();
    private int _at;
    private int _items;
    private int _parentheses;
    private bool _isMalformed;

    private CssParser(string text) => _text = text;

    public static List<CssItem> Parse(string text) => text.Length == 0 ? [] : new CssParser(text).ReadBlock(0);

    private List<CssItem> ReadBlock(int depth)
    {
        List<CssItem> items = [];
        if (depth > DepthMax) _at = _text.Length;
        while (_at < _text.Length && _items++ < ItemsMax)
        {
            var (text, end) = ReadItem();
            var block = end == '{' ? ReadBlock(depth + 1) : null;
            if (text.Length > 0) items.Add(new(text, block));
            if (end == '}' && depth > 0) break;
        }
        return items;
    }

    // Returns the text, which is empty for a malformed item, and the character that ended the item.
    private (string Text, char End) ReadItem()
    {
        _item.Clear();
        (_parentheses, _isMalformed) = (0, false);
        while (_at < _text.Length && (_parentheses > 0 || !";{}".Contains(_text[_at]))) ReadToken();
        var end = _at < _text.Length ? _text[_at++] : ';';
        var text = _item.ToString().Trim(CssText.Whitespace);
        return (_isMalformed || _parentheses > 0 || text.EndsWith('\\') ? "" : text, end);
    }

    private void ReadToken()
    {
        if (_text.AsSpan(_at).StartsWith("/*", StringComparison.Ordinal))
        {
            var end = _text.IndexOf("*/", _at + 2, StringComparison.Ordinal);
            _at = end < 0 ? _text.Length : end + 2;
            _item.Append(' ');
            return;
        }
        var letter = Copy();
        if (letter is '"' or '\'') ReadString(letter);
        else if (letter == '(') _parentheses++;
        else if (letter == ')' && _parentheses > 0) _parentheses--;
    }

    private void ReadString(char quote)
    {
        while (_at < _text.Length && _text[_at] != '\n')
        {
            if (Copy() == quote) return;
        }
        _isMalformed = true;
    }

    // Copies one character, or a backslash and the character that it escapes. Returns the first character.
    private char Copy()
    {
        var letter = _text[_at++];
        _item.Append(letter);
        if (letter == '\\' && _at < _text.Length) _item.Append(_text[_at++]);
        return letter;
    }
}
