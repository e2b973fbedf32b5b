using System.Text.Json.Nodes;
using Millrace.Engines;
using Millrace.Harness.Running;
using Millrace.Servers.Tests.Membership;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Move;

/// <summary>
/// <c>./dev drill move-to-region</c>. A copy of the stopped server keeps running as if it had stayed, and the region
/// must give the same responses, send the same webhooks and issue the same invoices.
/// </summary>
[Trait("Length", "long")]
public sealed class MoveDrillTests(MoveEngines engines, SingleBroker broker, ITestOutputHelper output)
    : IClassFixture<MoveEngines>, IClassFixture<SingleBroker>, IAsyncDisposable
{
    private const string Settings = """
        { "Edge": { "Serving": { "DrainDelay": "0s" } },
          "Outbound": { "AllowHttp": true, "AllowedNetworks": ["127.0.0.1/32"] },
          "Pictures": { "Dialects": [{ "Name": "imgproxy" }, { "Name": "imgproxy", "PathPrefix": "/public",
            "BaseUrl": "original:///", "AllowUnsigned": true, "Sizes": ["5"], "Options": ["width"],
            "PlainSources": true }] } }
        """;

    private static readonly (string, string) SiteVariable = ("Pictures__Site", "Acme");
    private static readonly string[] Roles = ["manage", "worker", "edge@e1", "edge@e2", "webhooks"];

    private readonly MoveSite _site = new(engines);
    private readonly DateTimeOffset _now = TimeProvider.System.GetUtcNow();

    // The server has billed this month, and the region bills the next two.
    private DateTimeOffset FirstMonth => new DateTimeOffset(_now.Year, _now.Month, 1, 0, 0, 0, default).AddMonths(-2);

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Fact]
    public async Task Region_BehavesAndBillsAsIfTheServerHadStayed()
    {
        var tenant = new DrillTenant(_site);
        await using var receiver = await StubServer.StartAsync(tenant.ReceiveAsync);
        await _site.CreateRegionAsync(broker.Node.Address);
        await CreateHistoryAsync(tenant, receiver.Address);
        await MoveUnderLoadAsync(tenant);
        tenant.IsListening = true;

        await _site.CopyAsync(_site["data"], "stayed");
        File.Delete(_site["stayed/moved-to-region"]);
        var stayed = _site.Start(["serve", "--urls", _site.PublicUrl, "--data", _site["stayed"], "--kernels", "1"]);
        await stayed.WaitUntilReadyAsync();
        using var serverApi = Connect(stayed, "stayed");
        var expected = await tenant.ObserveAsync(serverApi);
        await MoveSite.StopAsync(stayed);
        var roles = await StartRolesAsync();
        using var regionApi = new DrillClient(_site.GetUrl("manage"), _site.GetUrl("edge@e1"), _site.GetUrl("edge@e2"));
        var found = await tenant.ObserveAsync(regionApi);
        foreach (var role in Enumerable.Reverse(roles)) await MoveSite.StopAsync(role);

        Assert.All(expected.Zip(found), pair => Assert.Equal(pair.First, pair.Second));
        output.WriteLine($"{expected.Count} observations are the same");
        await CompareInvoicesAsync(tenant.Id);
        _site.Environment = [.. _site.Environment, SiteVariable];
        Assert.Contains("data of its own", await _site.MoveAsync(2, "--final"));
    }

    [Fact]
    public async Task FinalCopy_Of50000Originals_CopiesOnlyThe100ThatChanged()
    {
        await _site.CreateRegionAsync();
        await MoveSite.StopAsync(await _site.ServeAsync());
        var tenant = _site.Query("management/management.db", "SELECT Id FROM tenants").Single();
        await StoredOriginals.AddAsync(_site["data"], tenant, Enumerable.Range(0, 50_000).Select(GetPath), default);
        AddCachedImages(10_000);
        await TimeAsync("the first copy");
        await StoredOriginals.AddAsync(
            _site["data"], tenant, Enumerable.Range(0, 100).Select(number => GetPath(number * 500) + "-new"), default);

        var report = await TimeAsync("the final copy", "--final");

        Assert.Matches(@"including 50100 originals; [1-4]\d\d new or changed", report);

        static string GetPath(int number) => $"photos/{number:D5}";
    }

    // The move copies the files without parsing them. A name has a stamp, a key, a tenant, a source and a tag.
    private void AddCachedImages(int count)
    {
        var folder = Directory.CreateDirectory(_site["data/pictures/00"]).FullName;
        foreach (var number in Enumerable.Range(1, count))
        {
            var name = $"{number:x16}{number:x30}00{1:x16}{number:x16}{number:x16}.2";
            File.WriteAllBytes(Path.Combine(folder, name), new byte[8_000]);
        }
    }

    private async Task<string> TimeAsync(string what, params string[] options)
    {
        var start = TimeProvider.System.GetTimestamp();
        var move = _site.Start([.. _site.MoveArguments, .. options]);
        await MoveSite.ExpectAsync(0, move);
        output.WriteLine($"{what} took {TimeProvider.System.GetElapsedTime(start).TotalSeconds:0.0} s:");
        output.WriteLine(move.OutputText);
        return move.OutputText;
    }

    private DrillClient Connect(MillraceProcess server, string data = "data") =>
        new(File.ReadAllText(_site[$"{data}/management.url"]).Trim().TrimEnd('/'), server.Url);

    private async Task<T> RunAtAsync<T>(DateTimeOffset time, Func<Task<T>> act)
    {
        var usual = _site.Environment;
        var clock = FakeClockEnvironment.Ahead(time - TimeProvider.System.GetUtcNow());
        _site.Environment = [.. usual, .. clock.Select(variable => (variable.Key, variable.Value))];
        var result = await act();
        _site.Environment = usual;
        return result;
    }

    private async Task CreateHistoryAsync(DrillTenant tenant, string receiver)
    {
        _site.Write("data/millrace.json", Settings);
        var server = await RunAtAsync(FirstMonth.AddDays(9), () => _site.ServeAsync());
        using var api = Connect(server);
        await tenant.SignUpAsync(api, receiver);
        await MoveSite.StopAsync(server);
        var paths = Enumerable.Range(0, 500).Select(number => $"old/{number}");
        await StoredOriginals.AddAsync(_site["data"], tenant.Id, paths, _now - FirstMonth.AddMonths(1).AddDays(14));
        await _site.RunAsync(0, "bill", "seal", "--data", _site["data"]);
        await _site.RunAsync(0, "bill", "--period", $"{FirstMonth:yyyy-MM}", "--data", _site["data"]);
        _site.Environment = [.. _site.Environment, SiteVariable];
    }

    private async Task MoveUnderLoadAsync(DrillTenant tenant)
    {
        var server = await _site.ServeAsync();
        using var api = Connect(server);
        await tenant.WorkAsync(api, $"{FirstMonth:yyyy-MM-dd}", $"{_now.AddDays(1):yyyy-MM-dd}");
        using var stop = new CancellationTokenSource();
        var load = tenant.LoadAsync(api, stop.Token);
        var killed = _site.Start(_site.MoveArguments);
        await Wait.UntilAsync(async () => (await _site.ListBucketAsync()).Count > 50, "the copy has begun");
        killed.Signal(Signals.Kill);
        await MoveSite.ExpectAsync(128 + Signals.Kill, killed);
        output.WriteLine($"killed the copy after {(await _site.ListBucketAsync()).Count} objects");
        await MoveSite.ExpectAsync(2, _site.StartRole("edge@e1"));
        await TimeAsync("the resumed copy");
        await TimeAsync("the next copy");
        await stop.CancelAsync();
        output.WriteLine($"the load ran {await load} rounds");
        await tenant.LeaveWorkAsync(api);
        await MoveSite.StopAsync(server);
        Assert.DoesNotContain("queue: 0 ", await TimeAsync("the final copy", "--final"));

        // The roles must get the site from the move.
        _site.Environment = _site.Environment[..^1];
        _site.Write("data/millrace.json", Settings.Replace("\"Dialects\"", "\"Site\": \"Acme\", \"Dialects\""));
    }

    private async Task<List<MillraceProcess>> StartRolesAsync()
    {
        List<MillraceProcess> roles = [];
        foreach (var name in Roles)
        {
            roles.Add(_site.StartRole(name));
            await roles[^1].WaitUntilReadyAsync();
        }
        using var client = new HttpClient();
        foreach (var url in Roles.Select(name => _site.GetUrl(name) + "/health/ready"))
            await Wait.UntilAsync(async () => (await client.GetAsync(url, Cancel)).IsSuccessStatusCode, url);
        return roles;
    }

    private async Task<string> BillAsync(string[] periods, (string, string)[] regionSettings)
    {
        var report = "";
        foreach (var command in periods.Select(period => $"--period {period} --out OUT").Prepend("seal"))
        {
            await _site.RunAsync(
                0, ["bill", .. command.Replace("OUT", _site["server"]).Split(' '), "--data", _site["stayed"]]);
            report += await MoveSite.ExpectAsync(
                0, _site.StartRole("bill", command.Replace("OUT", _site["moved"]), regionSettings));
        }
        return report;
    }

    private async Task CompareInvoicesAsync(string tenant)
    {
        string[] periods = [.. Enumerable.Range(0, 3).Select(months => $"{FirstMonth.AddMonths(months):yyyy-MM}")];
        await BillAsync(periods[..^1], []);

        // MinIO rejects a clock that is ahead, so the month of the move is billed from a copy of the region's bucket.
        await _site.DownloadBucketAsync("mirror");
        (string, string)[] mirror = [("Storage__Kind", "files"), ("Storage__Files__Folder", _site["mirror"])];
        await RunAtAsync(FirstMonth.AddMonths(3).AddHours(2), () => BillAsync(periods[^1..], mirror));
        var expected = ReadInvoices("server");
        Assert.Equal(periods.Length, expected.Count);
        Assert.All(expected, invoice => Assert.Contains("StoredBytes", invoice));
        Assert.Equal(expected, ReadInvoices("moved"));
        expected.ForEach(invoice => output.WriteLine($"the same invoice: {invoice}"));

        List<string> ReadInvoices(string folder) =>
        [
            .. from file in Directory.GetFiles(_site[folder], "*.json", SearchOption.AllDirectories).Order()
               let invoice = JsonNode.Parse(File.ReadAllText(file))!["value"]
               where (string?)invoice?["tenant"] == tenant
               select invoice.ToJsonString(),
        ];
    }
}
