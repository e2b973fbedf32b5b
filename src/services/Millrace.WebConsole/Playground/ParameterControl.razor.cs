using Microsoft.AspNetCore.Components;
using Millrace.Imaging.Transforms;

namespace Millrace.WebConsole.Playground;

/// <summary>A switch, list, slider or text field for one parameter, chosen from its catalogue entry.</summary>
public sealed partial class ParameterControl
{
    private const int SliderSpanMax = 512;
    private const int PlaceholderLengthMax = 10;
    private static readonly string[] Aliases = ["jpg", "tif"];

    [Parameter, EditorRequired] public string Name { get; set; } = "";

    /// <summary>The value, or an empty string for the default.</summary>
    [Parameter] public string Value { get; set; } = "";

    [Parameter] public EventCallback<string> ValueChanged { get; set; }

    [Parameter] public bool IsInvalid { get; set; }

    [Parameter] public bool HasDescription { get; set; }

    /// <summary>What applies without a value, if that is not the parameter's default.</summary>
    [Parameter] public string? Default { get; set; }

    private TransformParameter Entry => TransformParameters.Find(Name)!;

    private string Label => Name is "dpr" or "dpi" or "hdr"
        ? Name.ToUpperInvariant()
        : char.ToUpperInvariant(Name[0]) + Name[1..].Replace('-', ' ');

    private string Description => (Name == "watermark" ? "Draws a text on the image." : Entry.Description)
        + (IsFlag || Choices.Count > 0 ? "" : $" Example: {Example}");

    // The playground sends no second file, so its watermarks are text.
    private string Example => Name == "watermark" ? "© Example" : Entry.Example;

    private string Placeholder =>
        Default ?? (Entry.Default.Length <= PlaceholderLengthMax ? Entry.Default : "default");

    private bool IsFlag => Entry.Choices is ["true", "false", ..];

    private bool IsOn => (Value.Length > 0 ? Value : Entry.Default) is "true" or "1";

    private List<string> Choices => GetNamedValues() is { Count: > 0 } names
        ? [.. names.Append(Value).Distinct().Except([Default ?? Entry.Default, ""])]
        : [];

    private NumberRange? SliderRange =>
        Entry.Range is { } range && range.Max - range.Min <= SliderSpanMax ? range : null;

    private string SliderValue =>
        Value.Length > 0 ? Value.Replace(',', '.') : char.IsDigit(Entry.Default[0]) ? Entry.Default : Example;

    // A position has no complete list of values, because it can also be a point. Its description lists the names.
    private List<string> GetNamedValues() => Name.EndsWith("gravity", StringComparison.Ordinal)
        ? [.. Entry.Allowed.Split([", ", " or "], StringSplitOptions.None).Where(text => !text.Contains(' '))]
        : [.. Entry.Choices.Except(Aliases)];

    private Task SwitchAsync(bool isOn)
    {
        var value = isOn ? "true" : "false";
        return ValueChanged.InvokeAsync(value == Entry.Default ? "" : value);
    }
}
