namespace Millrace.Core.Identity;

/// <summary>Validates region names.</summary>
public static class RegionNames
{
    /// <summary>The setting that names the region of a process.</summary>
    public const string Setting = "Metering:Region";

    /// <summary>The region of a process for which <see cref="Setting"/> is not set.</summary>
    public const string Default = "local";

    /// <summary>The maximum name length, in characters.</summary>
    public const int LengthMax = 32;

    /// <summary>Checks that the text consists of 1 to 32 characters from <c>a-z 0-9 -</c>.</summary>
    public static bool IsValid(string? text) => IdentityNames.IsValid(text) && text!.Length <= LengthMax;
}
