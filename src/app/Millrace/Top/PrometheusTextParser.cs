using System.Globalization;
using System.Text;

namespace Millrace.Top;

/// <summary>Parses the Prometheus text format. Lines that are not valid samples are skipped.</summary>
internal static class PrometheusTextParser
{
    /// <summary>Returns the samples of the metrics whose names start with one of the prefixes.</summary>
    public static List<Sample> Read(string text, IReadOnlyList<string> prefixes)
    {
        var samples = new List<Sample>();
        foreach (var line in text.AsSpan().EnumerateLines())
        {
            if (!HasPrefix(line, prefixes)) continue;
            if (TryRead(line, out var sample)) samples.Add(sample);
        }
        return samples;
    }

    /// <summary>
    /// Determines whether text is in the Prometheus format, so that an unrelated page is not mistaken for an idle
    /// server.
    /// </summary>
    public static bool IsMetrics(string text) => text.Contains("# TYPE ", StringComparison.Ordinal);

    private static bool HasPrefix(ReadOnlySpan<char> line, IReadOnlyList<string> prefixes)
    {
        foreach (var prefix in prefixes)
        {
            if (line.StartsWith(prefix, StringComparison.Ordinal)) return true;
        }
        return false;
    }

    private static bool TryRead(ReadOnlySpan<char> line, out Sample sample)
    {
        sample = default;
        var nameEnd = line.IndexOfAny('{', ' ');
        if (nameEnd <= 0) return false;
        var labels = new Dictionary<string, string>();
        var rest = line[nameEnd..];
        if (rest[0] == '{' && !TryReadLabels(ref rest, labels)) return false;
        rest = rest.TrimStart(' ');
        // An optional timestamp can follow the value.
        var valueEnd = rest.IndexOf(' ');
        if (!TryReadValue(valueEnd < 0 ? rest : rest[..valueEnd], out var value)) return false;
        sample = new Sample(line[..nameEnd].ToString(), labels, value);
        return true;
    }

    private static bool TryReadLabels(ref ReadOnlySpan<char> rest, Dictionary<string, string> labels)
    {
        rest = rest[1..];
        while (rest.Length > 0 && rest[0] != '}')
        {
            var equals = rest.IndexOf("=\"", StringComparison.Ordinal);
            if (equals < 0) return false;
            var name = rest[..equals].Trim(", ").ToString();
            rest = rest[(equals + 2)..];
            if (!TryReadQuoted(ref rest, out var value)) return false;
            labels[name] = value;
            rest = rest.TrimStart(", ");
        }
        if (rest.Length == 0) return false;
        rest = rest[1..];
        return true;
    }

    private static bool TryReadQuoted(ref ReadOnlySpan<char> rest, out string value)
    {
        var text = new StringBuilder();
        for (var at = 0; at < rest.Length; at++)
        {
            if (rest[at] == '"')
            {
                rest = rest[(at + 1)..];
                value = text.ToString();
                return true;
            }
            if (rest[at] == '\\' && at + 1 < rest.Length) text.Append(rest[++at] == 'n' ? '\n' : rest[at]);
            else text.Append(rest[at]);
        }
        value = "";
        return false;
    }

    // Reject NaN and infinity, which cannot be summed.
    private static bool TryReadValue(ReadOnlySpan<char> text, out double value) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out value) && double.IsFinite(value);
}
