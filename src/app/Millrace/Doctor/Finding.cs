namespace Millrace.Doctor;

/// <summary>The result of a diagnostic check.</summary>
/// <param name="Part">The component that was checked, for example <c>store</c>.</param>
/// <param name="Text">The observation with any measurements and, for a problem, the suggested fix.</param>
internal sealed record Finding(string Part, Grade Grade, string Text)
{
    public static Finding Ok(string part, string text) => new(part, Grade.Well, text);

    /// <summary>Creates a warning for a component that works but needs attention.</summary>
    public static Finding Warning(string part, string text) => new(part, Grade.Poor, text);

    /// <summary>Creates an error for a component that does not work.</summary>
    public static Finding Error(string part, string text) => new(part, Grade.Bad, text);
}

/// <summary>The severity of a finding.</summary>
internal enum Grade
{
    /// <summary>The component works as expected.</summary>
    Well,

    /// <summary>The component works but needs attention.</summary>
    Poor,

    /// <summary>The component does not work.</summary>
    Bad,
}
