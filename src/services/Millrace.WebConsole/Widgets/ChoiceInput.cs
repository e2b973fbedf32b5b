using MudBlazor;

namespace Millrace.WebConsole.Widgets;

/// <summary>A drop-down list in the style of <see cref="TextInput"/>.</summary>
public sealed class ChoiceInput<T> : MudSelect<T>
{
    public ChoiceInput() => (Variant, Margin, Dense, ShrinkLabel) = (Variant.Outlined, Margin.Dense, true, true);
}
