using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Millrace.Testing;
using static Millrace.Servers.Tests.Serve.DataDirectories;

namespace Millrace.Servers.Tests.Move;

/// <summary>A customer who has every kind of data, and describes what an installation does with it.</summary>
internal sealed class DrillTenant(MoveSite site)
{
    private const string Plan = """
        {"currency": "EUR", "monthlyMicros": 5000000, "charges": [
          {"unit": "standard-results", "tiers": [{"priceMicros": 10000}]},
          {"unit": "stored-bytes", "perUnits": 1000, "tiers": [{"priceMicros": 20000}]}],
         "limits": {"requestsPerSecond": 1000, "burst": 2000, "inFlight": 500, "jobsOpen": 1000, "bytesMax": 1000000,
          "pixelsMax": 100000000, "lanes": ["interactive", "heavy", "bulk"], "retentionSeconds": 604800}}
        """;

    private const int FirstPartBytes = 30_000;

    private static readonly (string, string) Tus = ("Tus-Resumable", "1.0.0");
    private static readonly (string, string) Waits = ("Prefer", "wait=20");

    private readonly ConcurrentDictionary<string, bool> _notified = [];
    private readonly List<string> _reads = [];
    private readonly List<string> _imageUrls = [];
    private readonly List<string> _jobs = [];
    private string _operator = "";
    private string _secret = "";
    private string _uploadUrl = "";
    private string _tusUrl = "";

    public string Id { get; private set; } = "";

    public string Key { get; private set; } = "";

    /// <summary>Whether the webhook receiver accepts messages. Otherwise, they hang until the sender stops.</summary>
    public bool IsListening { get; set; }

    /// <summary>Records the job of each webhook that has the endpoint's signature.</summary>
    public async Task ReceiveAsync(HttpContext context)
    {
        if (!IsListening) await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, context.RequestAborted);
        using var reader = new StreamReader(context.Request.Body);
        var (body, headers) = (await reader.ReadToEndAsync(context.RequestAborted), context.Request.Headers);
        var signed = Encoding.UTF8.GetBytes($"{headers["webhook-id"]}.{headers["webhook-timestamp"]}.{body}");
        var signature = HMACSHA256.HashData(Convert.FromBase64String(_secret["whsec_".Length..]), signed);
        if (headers["webhook-signature"] == $"v1,{Convert.ToBase64String(signature)}")
            _notified[(string)JsonNode.Parse(body)!["data"]!["id"]!] = true;
    }

    /// <summary>Creates the account, with originals and usage.</summary>
    public async Task SignUpAsync(DrillClient api, string receiver)
    {
        site.Write("plan.json", Plan);
        await AdministerAsync("plans", "put", "paid", site["plan.json"]);
        Id = (string)(await AdministerAsync("tenants", "create", "--name", "Acme", "--plan", "paid"))["id"]!;
        Key = (string)(await AdministerAsync(
            "keys", "create", Id, "--scopes", "convert,jobs,usage,account"))["key"]!;
        _secret = (string)(await AdministerAsync("endpoints", "put", Id, "app", receiver))["secret"]!;
        _operator = (string)(await AdministerAsync("operators", "create", "alice", "--role", "viewer"))["token"]!;
        await AdministerAsync("signing-pairs", "create", Id);
        await AdministerAsync("presets", "put", Id, "thumb", "width=6");
        await AdministerAsync("hosts", "add", Id, "img.acme.example");
        await AdministerAsync("budget", "put", Id, "100000");
        foreach (var path in (string[])["a", "b", "trashed"])
            await api.CallAsync(Key, "PUT", $"/v1/originals/{path}", GetImage(path));
        await api.CallAsync(Key, "POST", "/v1/images:convert?width=4", GetImage("a"));
    }

    /// <summary>Adds the data that would expire within a month.</summary>
    public async Task WorkAsync(DrillClient api, string from, string to)
    {
        await api.CallAsync(Key, "DELETE", "/v1/originals/trashed");
        await api.CallAsync(
            Key, "POST", "/v1/originals:set-focal-point", new { path = "a", focalPoint = new { x = 0.2, y = 0.7 } });
        _uploadUrl = (string)(await SignUploadAsync(api, "signed"))["url"]!;
        var tus = (string)(await SignUploadAsync(api, "resumed"))["url"]!;
        var length = ("Upload-Length", $"{GetImage("resumed").Length}");
        _tusUrl = new Uri(new(tus), (string)(await api.CallAsync("", "POST", tus, null, Tus, length))["location"]!)
            .AbsoluteUri;
        await api.CallAsync("", "PATCH", _tusUrl, GetImage("resumed")[..FirstPartBytes], Tus, ("Upload-Offset", "0"));
        IsListening = true;
        var job = await SubmitAsync(api, "finished", Waits);
        await Wait.UntilAsync(async () => (await api.DescribeAsync(Key, "GET", $"/v1/webhooks/deliveries/{job}"))
            .Contains("\"delivered\"", StringComparison.Ordinal));
        IsListening = false;
        var url = await site.RunAsync(
            0, "url", "sign", "/pr:thumb/plain/original:///a", "--tenant", Id, "--data", site["data"]);
        _imageUrls.AddRange(url.Trim(), "/public/unsafe/w:5/plain/b");

        // The region must not bill these images again.
        foreach (var cached in _imageUrls) await api.CallAsync("", "GET", cached);
        _reads.AddRange(
            "/v1/originals?limit=1000", "/v1/originals:trash?limit=1000", "/v1/originals/a", $"/v1/jobs/{job}/status",
            $"/v1/jobs/{job}/result", $"/v1/webhooks/deliveries/{job}", "/v1/account/whoami", "/v1/account/invoices",
            "/v1/account/presets", "/v1/account/signing-pairs", $"/admin/v1/tenants/{Id}",
            $"/admin/v1/audit?tenant={Id}", "/admin/v1/plans");
        _reads.AddRange(
            $"/v1/account/usage?from={from}&to={to}&granularity=day", $"/v1/account/usage-report?from={from}&to={to}");
    }

    /// <summary>Uploads, replaces, deletes and converts until it is stopped. Returns the number of rounds.</summary>
    public async Task<int> LoadAsync(DrillClient api, CancellationToken stop)
    {
        var round = 0;
        for (; !stop.IsCancellationRequested; round++)
        {
            await api.CallAsync(Key, "PUT", $"/v1/originals/load/{round % 7}", GetImage($"load {round}"));
            if (round % 3 == 0) await api.CallAsync(Key, "DELETE", $"/v1/originals/load/{round % 7}");
            await api.CallAsync(Key, "POST", "/v1/images:convert?width=4", GetImage("small"));
            await Task.Delay(TimeSpan.FromMilliseconds(500), TimeProvider.System, Cancel);
        }
        return round;
    }

    /// <summary>Submits jobs, whose webhooks cannot be delivered until the move is over.</summary>
    public async Task LeaveWorkAsync(DrillClient api)
    {
        _notified.Clear();
        _jobs.Add(await SubmitAsync(api, "notified later", Waits));
        _jobs.AddRange(await Task.WhenAll(Enumerable.Range(0, 20).Select(number => SubmitAsync(api, $"{number}"))));
    }

    /// <summary>Waits for the remaining work, reads everything, uses every URL, and returns what happened.</summary>
    public async Task<List<string>> ObserveAsync(DrillClient api)
    {
        await Wait.UntilAsync(
            () => _jobs.TrueForAll(_notified.ContainsKey), "every job has finished and sent its webhook",
            TimeSpan.FromMinutes(13));
        List<string> seen = [$"webhooks: {string.Join(' ', _notified.Keys.Order())}"];
        await Wait.UntilAsync(IsUsageCompleteAsync, "the ledger has the jobs");
        foreach (var path in _reads.Concat(_jobs.Select(job => $"/v1/jobs/{job}/result"))) await ReadAsync(path);
        var invoice = (await api.CallAsync(Key, "GET", "/v1/account/invoices"))["items"]![0]!["number"];
        await ReadAsync($"/v1/account/invoices/{invoice}");
        seen.Add($"budget: {(await api.CallAsync(Key, "GET", "/v1/account/budget"))["conversions"]}");
        foreach (var url in _imageUrls) await ReadAsync(url);
        await api.CallAsync("", "PUT", _uploadUrl, GetImage("signed"));
        await api.CallAsync(
            "", "PATCH", _tusUrl, GetImage("resumed")[FirstPartBytes..], Tus, ("Upload-Offset", $"{FirstPartBytes}"));
        await ReadAsync("/v1/originals/signed");
        await ReadAsync("/v1/originals/resumed");
        seen.Add($"repeated job: {await SubmitAsync(api, "finished")}");
        _notified.Clear();
        return seen;

        async Task ReadAsync(string path)
        {
            var key = path.StartsWith("/admin/", StringComparison.Ordinal) ? _operator : Key;
            var description = await api.DescribeAsync(key, "GET", path);
            Assert.True(description.StartsWith("200", StringComparison.Ordinal), $"{path}: {description}");
            seen.Add($"{path}: {description}");
        }

        async Task<bool> IsUsageCompleteAsync() =>
            (await api.CallAsync(Key, "GET", _reads[^2]))["usage"]!.AsArray()
            .Where(sum => (string?)sum!["lane"] == "bulk").Sum(sum => (int)sum!["billable"]!) > _jobs.Count;
    }

    private Task<JsonNode> SignUploadAsync(DrillClient api, string path) =>
        api.CallAsync(Key, "POST", "/v1/originals:sign-upload", new { path, expiresInSeconds = 7200 });

    private async Task<string> SubmitAsync(DrillClient api, string name, params (string, string)[] headers)
    {
        var job = await api.CallAsync(
            Key, "POST", "/v1/jobs?width=2000&enlarge=true&format=png&webhook=app", GetImage(name),
            [("Idempotency-Key", name.Replace(' ', '-')), ("Accept", "application/json"), .. headers]);
        return (string)job["id"]!;
    }

    private async Task<JsonNode> AdministerAsync(params string[] arguments)
    {
        var process = site.Start([.. arguments, "--json", "--data", site["data"]]);
        await MoveSite.ExpectAsync(0, process);
        return JsonNode.Parse(process.OutputText)!;
    }
}
