using System.Globalization;

namespace Millrace.Client;

/// <summary>Builds query strings.</summary>
internal static class QueryString
{
    /// <summary>Formats and escapes the parameters that have a value.</summary>
    public static string Create(params (string Name, object? Value)[] parameters) => string.Join('&', parameters
        .Where(parameter => parameter.Value is not null)
        .Select(parameter => $"{parameter.Name}={Escape(parameter.Value!)}"));

    public static string Join(params string?[] queries) =>
        string.Join('&', queries.Where(query => !string.IsNullOrEmpty(query)));

    public static string? FormatTime(DateTimeOffset? time) =>
        time?.UtcDateTime.ToString("O", CultureInfo.InvariantCulture);

    public static string Escape(object value) =>
        Uri.EscapeDataString(Convert.ToString(value, CultureInfo.InvariantCulture)!);
}
