using Microsoft.AspNetCore.Components;
using Millrace.Primitives;
using MudBlazor;

namespace Millrace.WebConsole.Widgets;

/// <summary>A field of a <see cref="GuardedForm"/> that reports a value only if its text is valid.</summary>
public abstract partial class ParsedInput<T>
{
    // The value that the text had when it was last valid, or null before the first rendering.
    private Parsed? _shown;
    private string _text = "";
    private string? _error;

    [Parameter, EditorRequired] public string Label { get; set; } = "";

    [Parameter] public string? Placeholder { get; set; }

    [Parameter] public string? HelperText { get; set; }

    [Parameter] public T Value { get; set; } = default!;

    [Parameter] public EventCallback<T> ValueChanged { get; set; }

    protected virtual InputMode Keyboard => InputMode.text;

    [CascadingParameter] private GuardedForm Form { get; set; } = null!;

    public void Dispose()
    {
        Form.Report(this, isValid: true);
        GC.SuppressFinalize(this);
    }

    /// <summary>Returns the value, or a sentence that says what to type.</summary>
    protected abstract Result<Parsed, string> Parse(string text);

    protected abstract string ToText(T value);

    // Another value does not replace a text that the user still has to correct.
    protected override void OnParametersSet()
    {
        if (_error is not null || _shown == new Parsed(Value)) return;
        (_shown, _text) = (new(Value), ToText(Value));
    }

    private Task ChangeAsync(string? text)
    {
        _text = text ?? "";
        var parsed = Parse(_text.Trim());
        _error = parsed.Error;
        Form.Report(this, parsed.IsSuccess);
        if (!parsed.IsSuccess) return Task.CompletedTask;
        _shown = parsed.Value;
        return ValueChanged.InvokeAsync(parsed.Value.Value);
    }

    /// <summary>Wraps a value, which can be null for an empty field.</summary>
    protected sealed record Parsed(T Value);
}
