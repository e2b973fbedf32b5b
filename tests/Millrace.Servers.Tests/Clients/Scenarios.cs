using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Client;

namespace Millrace.Servers.Tests.Clients;

/// <summary>
/// Uses the .NET client against a real server, and prints one line for each observation. PackedClientTests compiles a
/// copy of this file against the packed package. <c>clients/typescript/test/scenarios.ts</c> has the same scenarios.
/// </summary>
internal sealed class Scenarios(MillraceClient client, ImageUrlBuilder urls, HttpClient http)
{
    private const string Path = "a b/é%41+#?&.jpg";
    private readonly byte[] _photo = File.ReadAllBytes(GetSetting("PHOTO"));

    private MemoryStream Photo => new(_photo);

    public static async Task RunAsync()
    {
        var services = new ServiceCollection();
        services.AddMillrace(options =>
        {
            (options.BaseUrl, options.ApiKey) = (new Uri(GetSetting("BASE_URL")), GetSetting("API_KEY"));
            (options.SigningKey, options.SigningSalt) = (GetSetting("SIGNING_KEY"), GetSetting("SIGNING_SALT"));
            options.Tenant = GetSetting("TENANT");
        });
        await using var provider = services.BuildServiceProvider();
        await ActivatorUtilities.CreateInstance<Scenarios>(provider).RunAllAsync();
    }

    private async Task RunAllAsync()
    {
        await ConvertAsync();
        var source = await StoreOriginalsAsync();
        await UseTrashAsync();
        await RequestUrlsAsync(source);
        await RunJobsAsync();
        await VerifyWebhookAsync(source);
        await ExceedRateLimitAsync();
        await client.Originals.DeleteAsync(Path);
        await client.Originals.DeleteAsync("a b/signed.jpg");
        Report("deleted", await GetFailureAsync(client.Originals.DownloadAsync(Path)));
        using var response = await client.SendAsync(() => new(HttpMethod.Get, "v1/jobs?limit=1"));
        Report("send", (int)response.StatusCode);
    }

    private async Task ConvertAsync()
    {
        var image = await client.ConvertAsync(
            Photo, new() { Width = 120, Height = 120, Fit = ImageFit.Cover, Format = "webp" });
        await File.WriteAllBytesAsync("converted", image.Content);
        Report("convert", image.ContentType);
        Report("bad parameter", await GetFailureAsync(client.ConvertAsync(Photo, new() { Quality = 101 })));
        var text = new MemoryStream("This is not an image."u8.ToArray());
        Report("not an image", await GetFailureAsync(client.ConvertAsync(text, new())));
        Report("too large", await GetFailureAsync(client.ConvertAsync(new MemoryStream(new byte[129 << 20]), new())));
        Report("wrong key", await GetFailureAsync(CreateClient("mr_wrong").ConvertAsync(Photo, new())));
    }

    private async Task<string> StoreOriginalsAsync()
    {
        var originals = client.Originals;
        var original = await originals.UploadAsync(Path, Photo, new() { IfNoneMatch = "*" });
        Report("upload", original.Source, original.ContentType, original.Width, original.Height);
        Report("upload again", await GetFailureAsync(originals.UploadAsync(Path, Photo, new() { IfNoneMatch = "*" })));
        Report("replace", await GetFailureAsync(originals.UploadAsync(Path, Photo, new() { IfMatch = original.ETag })));
        Report("download", (await originals.DownloadAsync(Path)).SequenceEqual(_photo));
        var found = await originals.FindAsync(Path);
        Report("find", found?.ETag == original.ETag, await originals.FindAsync("a b") is null);
        var history = await originals.GetHistoryAsync();
        Report("history", history?.Tenant.Length > 0, history?.Id.Length);
        var upload = await originals.CreateUploadUrlAsync("a b/signed.jpg", new() { BytesMax = _photo.Length });
        var anonymous = CreateClient(null).Originals;
        Report("signed upload", (await anonymous.UploadToUrlAsync(upload.Url, Photo)).Source);
        var longer = new MemoryStream([.. _photo, 0]);
        Report("signed upload too large", await GetFailureAsync(anonymous.UploadToUrlAsync(upload.Url, longer)));
        await foreach (var item in originals.ListAsync("a b/")) Report("list", item.Path);
        Report("copy", (await originals.CopyAsync(Path, "c/d/e.jpg")).ETag == original.ETag);
        Report("copy again", await GetFailureAsync(originals.CopyAsync(Path, "c/d/e.jpg")));
        await originals.CopyAsync(Path, "c/f.jpg");
        var point = (await originals.SetFocalPointAsync("c/f.jpg", new(0.25, 1), original.ETag)).FocalPoint!;
        Report("focal point", FormattableString.Invariant($"{point.X} {point.Y}"));
        Report("stale focal point", await GetFailureAsync(originals.SetFocalPointAsync("c/f.jpg", null, "\"old\"")));
        Report("no focal point", (await originals.SetFocalPointAsync("c/f.jpg", null)).FocalPoint is null);
        Report("move", (await originals.MoveAsync("c/f.jpg", "c/g%.jpg")).Source);
        var remote = new Uri("https://example.com/a.jpg");
        Report("from URL", await GetFailureAsync(originals.UploadFromUrlAsync("c/h.jpg", remote)));
        await foreach (var item in originals.ListFolderAsync("c")) Report("folder", item.Path, item.Original is null);
        Report("delete prefix", await originals.DeletePrefixAsync("c/"));
        return original.Source;
    }

    private async Task UseTrashAsync()
    {
        var (trash, filter) = (client.Originals.Trash, new TrashFilter { Prefix = "c/", Since = DateTime.UnixEpoch });
        var entries = await trash.ListAsync(filter).Select(each => $"{each.Original.Path} {each.Reason}").ToListAsync();
        Report("trash", string.Join(' ', entries.Order(StringComparer.Ordinal)));
        await client.Originals.UploadAsync("c/g%.jpg", new MemoryStream([.. _photo, 0]));
        var (restored, skipped) = await trash.RestoreAllAsync(filter);
        Report("restore all", restored, string.Join(' ', skipped.Select(entry => $"{entry.Path} {entry.Code}")));
        Report("restore", await GetFailureAsync(trash.RestoreAsync(skipped[0].Id, "c/g%.jpg")));
        var replaced = await trash.RestoreAsync(skipped[0].Id, "c/g%.jpg", overwrite: true);
        Report("restore over", replaced.Bytes == _photo.Length);
        await client.Originals.DeletePrefixAsync("c/");
        await foreach (var entry in trash.ListAsync(new() { Prefix = "c/d/" })) await trash.DeleteAsync(entry.Id);
        await trash.SetKeepAsync(TimeSpan.FromHours(2));
        Report("empty trash", await trash.EmptyAsync(filter), (int)(await trash.GetStatusAsync()).Keep.TotalSeconds);
        await client.Originals.UploadAsync("e/a.jpg", new MemoryStream([.. _photo, 1]));
        var counted = await client.Originals.EraseAsync("e/a.jpg", new() { DryRun = true });
        Report("erase", counted.Originals, (await client.Originals.ErasePrefixAsync("e/")).Originals);
    }

    private async Task RequestUrlsAsync(string source)
    {
        var size = new ImageUrlOptions { Width = 200, Height = 100, Fit = ImageFit.Cover };
        var options = size with { Format = "png", Version = "\"v/1\"", Extra = "fn:a b" };
        foreach (var candidate in urls.BuildSrcSet(source, [100, 300], options).Split(", "))
        {
            var parts = candidate.Split(' ');
            await File.WriteAllBytesAsync(parts[1], await http.GetByteArrayAsync(parts[0]));
        }
        var changed = urls.Build(source, options).Replace("w:200", "w:201", StringComparison.Ordinal);
        Report("changed URL", await GetStatusAsync(changed));
        var past = DateTimeOffset.FromUnixTimeSeconds(1000);
        Report("expired URL", await GetStatusAsync(urls.Build(source, new() { Expires = past })));
        Report("unexpired URL", await GetStatusAsync(urls.Build(source, new() { Expires = past.AddYears(1000) })));
    }

    private async Task RunJobsAsync()
    {
        var single = new JobRequest(new ImageTransform { Width = 90 })
        {
            IdempotencyKey = "dotnet \"\\",
            Retention = TimeSpan.FromHours(2),
        };
        var job = await client.Jobs.WaitAsync((await client.Jobs.SubmitAsync(Photo, single)).Id);
        await File.WriteAllBytesAsync("job", await client.Jobs.DownloadAsync(job));
        Report("job", job.State, Math.Round((job.ExpiresAt - job.AcceptedAt).TotalSeconds));
        Report("same key", (await client.Jobs.SubmitAsync(Photo, single)).Id == job.Id);
        Report("cancel", await GetFailureAsync(client.Jobs.CancelAsync(job.Id)));
        await client.Jobs.EraseAsync(job.Id);
        Report("erased job", await GetFailureAsync(client.Jobs.CancelAsync(job.Id)));

        var several = new JobRequest(new Dictionary<string, ImageTransform>
        {
            ["small"] = new() { Width = 60, Format = "webp" },
            ["vector"] = new() { Extra = "format=svg" },
        });
        var named = await client.Jobs.WaitAsync((await client.Jobs.SubmitAsync(Photo, several)).Id);
        await File.WriteAllBytesAsync("named", await client.Jobs.DownloadAsync(named, "small"));
        Report("named job", named.State, await GetFailureAsync(client.Jobs.DownloadAsync(named, "vector")));
    }

    private async Task VerifyWebhookAsync(string source)
    {
        var job = await client.Jobs.SubmitAsync(source, new(new ImageTransform { Width = 30 }) { Webhook = "app" });
        using var delivery = await http.GetAsync($"{GetSetting("RECEIVER")}/{job.Id}");
        var body = await delivery.Content.ReadAsByteArrayAsync();
        var verifier = new WebhookVerifier(GetSetting("WEBHOOK_SECRET"));
        string GetHeader(string name) => delivery.Headers.GetValues(name).Single();
        verifier.TryVerify(GetHeader, body, out var message);
        Report("webhook", message?.Type, message?.JobId == job.Id);
        Report("changed webhook", verifier.TryVerify(GetHeader, [.. body, (byte)' '], out _));
    }

    private async Task ExceedRateLimitAsync()
    {
        var (key, transform) = (GetSetting("LIMITED_API_KEY"), new ImageTransform { Width = 10 });
        var outcome = "succeeded";
        for (var count = 0; count < 100 && outcome == "succeeded"; count++)
            outcome = await GetFailureAsync(CreateClient(key, maxRetries: 0).ConvertAsync(Photo, transform));
        Report("without retries", outcome);
        Report("with retries", await GetFailureAsync(CreateClient(key).ConvertAsync(Photo, transform)));
    }

    private async Task<int> GetStatusAsync(string url)
    {
        using var response = await http.GetAsync(url);
        return (int)response.StatusCode;
    }

    private static async Task<string> GetFailureAsync(Task operation)
    {
        try
        {
            await operation;
            return "succeeded";
        }
        catch (MillraceException error)
        {
            return $"{(int)error.StatusCode} {error.Code} {error.Problem?.Parameter}".TrimEnd();
        }
    }

    private static MillraceClient CreateClient(string? key, int maxRetries = 3) =>
        new(new() { BaseUrl = new Uri(GetSetting("BASE_URL")), ApiKey = key, MaxRetries = maxRetries });

    private static string GetSetting(string name) => Environment.GetEnvironmentVariable(name)!;

    private static void Report(string name, params object?[] values) =>
        Console.Out.WriteLine($"{name}: {string.Join(' ', values.Select(Format))}");

    private static string? Format(object? value) =>
        value is bool flag ? (flag ? "true" : "false") : System.Convert.ToString(value, CultureInfo.InvariantCulture);
}
