namespace Millrace.Hosting.Imgproxy;

/// <summary>Maps the value of a variable to settings. A <c>#</c> in a key represents the next list index.</summary>
/// <exception cref="FormatException">The value is invalid.</exception>
internal delegate IEnumerable<(string Key, string Value)> VariableMap(string value, Variables all);

/// <summary>A supported imgproxy environment variable.</summary>
/// <param name="Name">The variable name without the <c>IMGPROXY_</c> prefix.</param>
/// <param name="Description">The text for the reference documentation.</param>
internal sealed record ImgproxyVariable(string Name, VariableMap Map, string Description)
{
    /// <summary>The setting to which several variables append default processing options.</summary>
    public const string Defaults = UrlOptions.Section + ":Defaults";

    /// <summary>All supported variables. Variables that append to the same setting do so in this order.</summary>
    public static IReadOnlyList<ImgproxyVariable> All { get; } =
        [.. ServerVariables.All, .. UrlVariables.All, .. SourceVariables.All, .. ProcessingVariables.All];

    /// <summary>Determines whether a variable is supported.</summary>
    public static bool IsKnown(string name) => All.Any(variable => variable.Name == name);
}
