namespace Millrace.WebConsole.Widgets;

/// <summary>A value before and after the action that the user is asked to confirm.</summary>
public sealed record ValueChange(string Name, string Before, string After);
