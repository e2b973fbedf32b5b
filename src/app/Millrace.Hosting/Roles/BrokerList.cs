using System.Globalization;

namespace Millrace.Hosting.Roles;

/// <summary>Converts the <c>--brokers</c> option to settings.</summary>
internal static class BrokerList
{
    /// <summary>Adds each node's URL to the <c>Queue:Rabbit</c> section.</summary>
    public static void AddTo(Dictionary<string, string?> settings, string brokers)
    {
        var nodes = brokers.Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        foreach (var (index, node) in nodes.Index())
        {
            settings[string.Create(CultureInfo.InvariantCulture, $"Queue:Rabbit:Nodes:{index}")] = node;
        }
    }
}
