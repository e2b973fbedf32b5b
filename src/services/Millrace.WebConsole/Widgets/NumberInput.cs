using System.Globalization;
using MudBlazor;

namespace Millrace.WebConsole.Widgets;

/// <summary>A number field in the style of <see cref="TextInput"/>.</summary>
public sealed class NumberInput<T> : MudNumericField<T>
{
    public NumberInput() => (Variant, Margin, ShrinkLabel, HideSpinButtons, Culture) =
        (Variant.Outlined, Margin.Dense, true, true, CultureInfo.InvariantCulture);
}
