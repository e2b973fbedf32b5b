using System.Text;
using System.Text.Json.Nodes;

namespace Millrace.Commands.Tests.Admin;

/// <summary>A <c>put</c> command changes only the given fields, unless it has <c>--replace</c>.</summary>
public sealed class PutCommandTests(ManagedServer server) : IClassFixture<ManagedServer>
{
    [Fact]
    public async Task DialectsPut_KeepsTheRestrictionsThatAreNotGiven()
    {
        const string Put = "dialects put first nextjs --base-url original:///";
        await server.RunAsync($"{Put} --sources original:///public/ --plain-sources --allow-svg");

        var printed = await server.RunAsync($"{Put} --ttl 60 --allow-svg false");
        var changed = await ReadAsync();
        await server.RunAsync($"{Put} --replace");

        Assert.Equal("""[["original:///public/"],true,false,60]""", changed);
        Assert.Matches("(?m)^sources +original:///public/$", printed);
        Assert.Matches("(?m)^ttlSeconds +60$", printed);
        Assert.Equal("[[],false,false,null]", await ReadAsync());

        async Task<string> ReadAsync() => Select(
            Assert.Single((await server.GetAsync("tenants/first/dialects"))["dialects"]!.AsArray())!,
            "sources", "plainSources", "allowSvg", "ttlSeconds");
    }

    [Fact]
    public async Task BudgetPut_KeepsWhatIsNotGiven()
    {
        await server.RunAsync("budget put first 10 --soft");

        Assert.Equal("[20,false]", await PutAsync("20"));
        Assert.Equal("[20,true]", await PutAsync("--soft false"));
        Assert.Equal("[20,false]", await PutAsync("--soft"));
        Assert.Equal(2, (await server.TryRunAsync("budget put first --replace")).Code);
        Assert.Equal("[30,true]", await PutAsync("30 --replace"));

        async Task<string> PutAsync(string arguments) => Select(
            (await server.RunJsonAsync("budget put first " + arguments))["budgets"]![0]!, "conversions", "hard");
    }

    [Fact]
    public async Task EndpointsPut_KeepsWhatIsNotGiven()
    {
        await server.RunAsync("endpoints put first app https://a.test/ --types job.failed");

        Assert.Equal("""["https://b.test/",["job.failed"]]""", await PutAsync("https://b.test/"));
        Assert.Equal("""["https://b.test/",["job.succeeded"]]""", await PutAsync("--types job.succeeded"));
        Assert.Equal("""["https://c.test/",[]]""", await PutAsync("https://c.test/ --replace"));
        Assert.Equal(2, (await server.TryRunAsync("endpoints put first other --types job.failed")).Code);

        async Task<string> PutAsync(string arguments) =>
            Select(await server.RunJsonAsync("endpoints put first app " + arguments), "url", "types");
    }

    [Fact]
    public async Task PlansPut_KeepsThePricesAndLimitsThatTheFileOmits()
    {
        await PutAsync(""" "monthlyMicros": 7,""", """, "storedBytesMax": 9""");

        Assert.Equal("[7][9]", await PutAsync("", ""));
        Assert.Equal("[7][null]", await PutAsync("", """, "storedBytesMax": null"""));
        Assert.Equal("[0][null]", await PutAsync("", "", " --replace"));

        async Task<string> PutAsync(string prices, string limits, string options = "")
        {
            var file = server.Data.Write("plan.json", Encoding.UTF8.GetBytes($$"""
                {"currency": "EUR", {{prices}} "limits": {"requestsPerSecond": 1, "burst": 2, "inFlight": 3,
                 "jobsOpen": 4, "bytesMax": 5000, "pixelsMax": 6000, "lanes": ["bulk"], "retentionSeconds": 7000
                 {{limits}} } }
                """));
            var plan = await server.RunJsonAsync($"plans put paid {file}{options}");
            return Select(plan, "monthlyMicros") + Select(plan["limits"]!, "storedBytesMax");
        }
    }

    private static string Select(JsonNode resource, params string[] fields) =>
        new JsonArray([.. fields.Select(field => resource[field]?.DeepClone())]).ToJsonString();
}
