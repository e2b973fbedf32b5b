using System.Globalization;

namespace Millrace.Harness.Watch;

/// <summary>Reads metrics from processes in the Prometheus text format.</summary>
internal sealed class Metrics(HttpClient client)
{
    /// <summary>Returns the sum of a metric's matching samples over all processes.</summary>
    /// <param name="name">The Prometheus name of the metric.</param>
    /// <param name="filter">Selects samples by their labels, which are passed as the text between the braces.</param>
    public async Task<double> SumAsync(
        IEnumerable<Uri> addresses, string name, Func<string, bool> filter, CancellationToken cancellationToken)
    {
        var sum = 0.0;
        foreach (var address in addresses)
        {
            var text = await client.GetStringAsync(new Uri(address, "/metrics"), cancellationToken);
            sum += text.Split('\n').Where(IsSample).Where(line => filter(Labels(line))).Sum(Value);
        }
        return sum;

        bool IsSample(string line) => line.StartsWith(name + "{", StringComparison.Ordinal)
            || line.StartsWith(name + " ", StringComparison.Ordinal);
    }

    private static string Labels(string line)
    {
        var (open, close) = (line.IndexOf('{'), line.LastIndexOf('}'));
        return open >= 0 && close > open ? line[(open + 1)..close] : "";
    }

    private static double Value(string line)
    {
        var rest = line[(line.LastIndexOf('}') + 1)..].Trim();
        if (!line.Contains('{', StringComparison.Ordinal)) rest = line[(line.IndexOf(' ') + 1)..];
        return double.Parse(rest.Split(' ')[0], CultureInfo.InvariantCulture);
    }
}
