namespace Millrace.Management;

/// <summary>Validates user-supplied text so that both databases can store it and listings can display it.</summary>
internal static class PlainText
{
    /// <summary>
    /// Checks that the text is within the length limit and contains no control characters or unpaired surrogates.
    /// </summary>
    public static bool IsValid(string? text, int lengthMax)
    {
        if (text is null || text.Length > lengthMax) return false;
        for (var i = 0; i < text.Length; i++)
        {
            if (char.IsControl(text[i])) return false;
            if (!char.IsSurrogate(text[i])) continue;
            if (i + 1 == text.Length || !char.IsSurrogatePair(text[i], text[i + 1])) return false;
            i++;
        }
        return true;
    }
}
