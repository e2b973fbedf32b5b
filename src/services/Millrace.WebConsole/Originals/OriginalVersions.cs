using System.Security.Cryptography;
using System.Text;

namespace Millrace.WebConsole.Originals;

/// <summary>Names the state of an original in URLs that browsers keep.</summary>
internal static class OriginalVersions
{
    /// <summary>Returns a hash that changes with the file and with its focal point.</summary>
    public static string GetVersion(this OriginalDto original)
    {
        if (original.FocalPoint is not { } point) return original.Sha256;
        var state = FormattableString.Invariant($"{original.Sha256} {point.X} {point.Y}");
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(state)));
    }
}
