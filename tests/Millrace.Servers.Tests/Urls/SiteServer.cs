using System.Text;
using System.Text.Json.Nodes;
using ImageMagick;
using Millrace.Imaging.Signing;
using Millrace.Servers.Tests.Imgproxy;
using Millrace.Testing;
using Millrace.Testing.Servers;
using Millrace.Urls.Signing;

namespace Millrace.Servers.Tests.Urls;

/// <summary>
/// A single server whose settings and whose tenant <c>first</c> each have a signing pair, presets and an image.
/// </summary>
internal sealed class SiteServer : IAsyncDisposable
{
    public const string Original = "original:///a.png";
    public const string LocalFile = "local:///a.png";

    private const string Key = "000102030405060708090a0b0c0d0e0f";

    private readonly HttpClient _admin = new();
    private Service _service = null!;

    public static UrlSigningPair SettingsPair { get; } = new("settings", "ab", "cd");

    public static UrlSigningPair TenantPair { get; } = new("tenant", Key, Key);

    /// <summary>The path prefix of the tenant <c>first</c>.</summary>
    public string Prefix { get; private set; } = "";

    /// <summary>The directory of <c>local:///</c>.</summary>
    public TemporaryDirectory Images { get; } = new();

    /// <summary>A client that sends the tenant's API key.</summary>
    public HttpClient Client => _service.Client;

    /// <param name="pictures">Further members of the section <c>Pictures</c>.</param>
    public static async Task<SiteServer> StartAsync(string pictures, bool hasSettingsPair = true)
    {
        var server = new SiteServer();
        try
        {
            var pair = $$""" "SigningPairs": [{ "Key": "{{SettingsPair.Key}}", "Salt": "{{SettingsPair.Salt}}" }], """;
            await server.ConfigureAsync(hasSettingsPair ? pair + pictures : pictures);
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    public static string Sign(UrlSigningPair pair, string options, string source)
    {
        var path = $"/{options}/plain/{source}";
        return "/" + UrlSignature.Sign(path, pair) + path;
    }

    public static async Task<SiteReply> ReadAsync(Task<HttpResponseMessage> request)
    {
        using var response = await request;
        var body = await response.Content.ReadAsByteArrayAsync(Cancel);
        var isImage = response.Content.Headers.ContentType?.MediaType?.Split('/')[0] == "image";
        return isImage
            ? new((int)response.StatusCode, "", (int)new MagickImageInfo(body).Width)
            : new((int)response.StatusCode, Encoding.UTF8.GetString(body), 0);
    }

    public Task<SiteReply> GetAsync(string url) => ReadAsync(Client.GetAsync(url, Cancel));

    public Task<SiteReply> PostAsync(string path, object body) => ReadAsync(Client.PostAsJsonAsync(path, body, Cancel));

    public async Task<SiteReply> UploadAsync(string query)
    {
        using var image = new ByteArrayContent(Origin.CreateImage(MagickFormat.Png));
        return await ReadAsync(Client.PostAsync("/v1/images:convert?" + query, image, Cancel));
    }

    /// <summary>Waits until a change of the tenant has reached the edge.</summary>
    public Task UntilAsync(string url, int status) =>
        Wait.UntilAsync(async () => (await GetAsync(url)).Status == status, $"{url} returns {status}");

    /// <summary>Calls the admin API at a path below <c>tenants</c>, and asserts success.</summary>
    public async Task<JsonNode> AdminAsync(HttpMethod method, string path, object? body = null)
    {
        var reply = await SendToAdminAsync(method, path, body);
        Assert.True(reply.Status < 300, $"{path}: {reply.Text}");
        return reply.Json;
    }

    public async Task<SiteReply> SendToAdminAsync(HttpMethod method, string path, object? body)
    {
        using var request = new HttpRequestMessage(method, "tenants" + path);
        request.Content = body is null ? null : JsonContent.Create(body);
        if (method == HttpMethod.Put) request.Headers.Add("If-Match", "*");
        return await ReadAsync(_admin.SendAsync(request, Cancel));
    }

    /// <summary>Stores an original of the tenant whose key <see cref="Client"/> sends.</summary>
    public async Task PutOriginalAsync(string path, byte[] file)
    {
        using var content = new ByteArrayContent(file);
        Assert.Equal(201, (await ReadAsync(Client.PutAsync("/v1/originals/" + path, content, Cancel))).Status);
    }

    /// <summary>Makes <see cref="Client"/> send a new key of a tenant.</summary>
    public async Task SignInAsync(string tenant)
    {
        string[] scopes = ["convert", "jobs", "account"];
        var key = await AdminAsync(HttpMethod.Post, $"/{tenant}/keys", new { name = "test", scopes });
        Client.DefaultRequestHeaders.Authorization = new("Bearer", (string)key["key"]!);
    }

    /// <summary>Runs <c>millrace url</c>, and returns its exit code and all of its output.</summary>
    public async Task<(int Code, string Text)> RunUrlCommandAsync(string command, string url)
    {
        var (code, output, errors) =
            await MillraceProcess.RunAsync(["url", command, url, "--data", _service.Data.Path]);
        return (code, (Encoding.UTF8.GetString(output) + errors).Trim());
    }

    public async ValueTask DisposeAsync()
    {
        if (_service is not null) await _service.DisposeAsync();
        _admin.Dispose();
        Images.Dispose();
    }

    private async Task ConfigureAsync(string pictures)
    {
        Images.Write("a.png", Origin.CreateImage(MagickFormat.Png));
        _service = await Service.StartWithKeysAsync($$"""
            {
              "Metering": { "BatchInterval": "1s" },
              "Outbound": { "AllowHttp": true, "AllowedNetworks": ["127.0.0.1/32"] },
              "Pictures": {
                "Sources": { "Folder": "{{Images.Path}}" },
                "Url": { "Presets": ["settings=w:10", "blurred=w:11/bl:5"] },
                {{pictures}}
              }
            }
            """);
        var address = await File.ReadAllTextAsync(_service.Data["management.url"], Cancel);
        var token = await File.ReadAllTextAsync(_service.Data["operator.secret"], Cancel);
        _admin.BaseAddress = new Uri(address.Trim() + "/admin/v1/");
        _admin.DefaultRequestHeaders.Authorization = new("Bearer", token.Trim());
        Prefix = "/t/" + (string)(await AdminAsync(HttpMethod.Get, "/first"))["id"]!;
        await SignInAsync("first");
        await PutOriginalAsync("a.png", Origin.CreateImage(MagickFormat.Png));
        await AdminAsync(HttpMethod.Put, "/first/presets", new { presets = new { tenant = "width=20" } });
        await AdminAsync(HttpMethod.Put, "/first/signing-pairs/tenant", new { key = Key, salt = Key });

        // The original is missing, so that no conversion is recorded.
        await UntilAsync(Prefix + Sign(TenantPair, "w:1", "original:///missing.png"), 404);
    }
}

/// <param name="Text">The body, or an empty string if it is an image.</param>
/// <param name="Width">The width of the image, or 0.</param>
internal sealed record SiteReply(int Status, string Text, int Width)
{
    public JsonNode Json => JsonNode.Parse(Text)!;

    /// <summary>Asserts the status, and that the message names a setting or command that would help.</summary>
    public void AssertError(int status, string remedy)
    {
        Assert.Equal(status, Status);
        Assert.Contains(remedy, Text, StringComparison.Ordinal);
    }
}
