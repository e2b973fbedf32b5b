namespace Millrace.WebConsole.Widgets;

/// <summary>The meaning of a badge's color.</summary>
public enum Tone
{
    Neutral,
    Good,
    Warning,
    Bad,
}
