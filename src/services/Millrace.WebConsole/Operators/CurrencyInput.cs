using Millrace.Core.Plans;
using Millrace.Primitives;
using Millrace.WebConsole.Widgets;

namespace Millrace.WebConsole.Operators;

/// <summary>A field for the code of a currency that exists.</summary>
public sealed class CurrencyInput : ParsedInput<string>
{
    protected override string ToText(string value) => value;

    protected override Result<Parsed, string> Parse(string text)
    {
        var code = text.ToUpperInvariant();
        return CurrencyCodes.Exists(code) ? new Parsed(code) : "Enter the code of a currency, such as EUR or USD.";
    }
}
