using System.Globalization;
using System.Numerics;

namespace Millrace.Billing.Rating;

/// <summary>Determines the minor units of currencies and formats amounts.</summary>
internal static class Currency
{
    private const int MicrosDigits = 6;
    private const long MicrosPerUnit = 1_000_000;

    // ISO 4217 currencies whose minor unit is not one hundredth.
    private static readonly string[] ZeroDecimalCurrencies =
    [
        "BIF", "CLP", "DJF", "GNF", "ISK", "JPY", "KMF", "KRW", "PYG", "RWF", "UGX", "UYI", "VND", "VUV", "XAF", "XOF",
        "XPF",
    ];

    private static readonly string[] ThreeDecimalCurrencies = ["BHD", "IQD", "JOD", "KWD", "LYD", "OMR", "TND"];

    /// <summary>Returns the size of the currency's minor unit, in millionths.</summary>
    public static long GetMinorUnitMicros(string currency)
    {
        var micros = MicrosPerUnit;
        for (var digit = 0; digit < GetDecimalPlaces(currency); digit++) micros /= 10;
        return micros;
    }

    /// <summary>Formats an amount with the currency's number of decimal places, for example <c>12.30</c>.</summary>
    public static string Format(BigInteger micros, string currency) => Format(micros, GetDecimalPlaces(currency));

    /// <summary>
    /// Formats an amount with up to six decimal places. Trailing zeros beyond the currency's usual decimal places are
    /// removed.
    /// </summary>
    public static string FormatExact(BigInteger micros, string currency)
    {
        var text = Format(micros, MicrosDigits);
        var least = text.Length - MicrosDigits + GetDecimalPlaces(currency);
        var length = text.Length;
        while (length > least && text[length - 1] == '0') length--;
        return text[..length].TrimEnd('.');
    }

    private static int GetDecimalPlaces(string currency)
    {
        if (ZeroDecimalCurrencies.Contains(currency)) return 0;
        return ThreeDecimalCurrencies.Contains(currency) ? 3 : 2;
    }

    private static string Format(BigInteger micros, int digits)
    {
        var (whole, part) = BigInteger.DivRem(BigInteger.Abs(micros), MicrosPerUnit);
        var sign = micros.Sign < 0 ? "-" : "";
        var text = ((long)part).ToString("D6", CultureInfo.InvariantCulture)[..digits];
        return string.Create(CultureInfo.InvariantCulture, $"{sign}{whole}{(digits > 0 ? "." : "")}{text}");
    }
}
