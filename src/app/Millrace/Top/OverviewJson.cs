using System.Text.Json;
using System.Text.Json.Nodes;

namespace Millrace.Top;

/// <summary>Formats an overview as a single line of JSON. Unknown values are null.</summary>
internal static class OverviewJson
{
    public static string Write(Overview overview) => new JsonObject
    {
        ["at"] = overview.At,
        ["requestsPerSecond"] = overview.Requests is { } requests ? Object(requests) : null,
        ["p50Seconds"] = overview.P50,
        ["p99Seconds"] = overview.P99,
        ["lanes"] = new JsonArray([.. overview.Queue.Select(lane => new JsonObject
        {
            ["lane"] = lane.Lane,
            ["waiting"] = lane.Waiting,
            ["oldestSeconds"] = lane.OldestSeconds,
        })]),
        ["kernelDeaths"] = Object(overview.Crashes),
        ["members"] = new JsonArray([.. overview.Members.Select(Member)]),
    }.ToJsonString(JsonSerializerOptions.Web);

    private static JsonObject Member(MemberState member) => new()
    {
        ["address"] = member.Address.GetLeftPart(UriPartial.Authority),
        ["role"] = member.Role,
        ["failure"] = member.Failure,
        ["requestsPerSecond"] = member.Requests,
        ["inHand"] = member.InFlight,
        ["kernels"] = member.Kernels,
        ["kernelDeaths"] = member.Crashes,
        ["processors"] = member.Processors,
        ["memoryBytes"] = member.MemoryBytes,
    };

    private static JsonObject Object(IReadOnlyDictionary<string, double> amounts) =>
        new(amounts.Select(amount => KeyValuePair.Create(amount.Key, (JsonNode?)amount.Value)));
}
