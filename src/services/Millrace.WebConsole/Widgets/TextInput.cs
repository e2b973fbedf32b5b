using MudBlazor;

namespace Millrace.WebConsole.Widgets;

/// <summary>A compact text field that reports every keystroke, so that pressing Enter submits the full text.</summary>
public sealed class TextInput : MudTextField<string>
{
    public TextInput() => (Variant, Margin, Immediate, ShrinkLabel) = (Variant.Outlined, Margin.Dense, true, true);
}
