namespace Millrace.Core.Identity;

/// <summary>Validates the names of tenants, plans, webhook endpoints and feed readers.</summary>
public static class IdentityNames
{
    /// <summary>The maximum name length, in characters.</summary>
    public const int LengthMax = 64;

    /// <summary>Checks that the text consists of 1 to 64 characters from <c>a-z 0-9 -</c>.</summary>
    public static bool IsValid(string? text)
    {
        if (text is not { Length: > 0 and <= LengthMax }) return false;
        foreach (var letter in text)
        {
            if (!char.IsAsciiLetterLower(letter) && !char.IsAsciiDigit(letter) && letter != '-') return false;
        }
        return true;
    }
}
