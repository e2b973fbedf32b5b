using System.Globalization;

namespace Millrace.Edge.Tests.Originals;

/// <summary>Sends the requests of one resumable upload.</summary>
/// <param name="Target">The path and query of the upload's URL.</param>
internal sealed record TusClient(OriginalsServer Server, string Target)
{
    public const string PatchType = "application/offset+octet-stream";

    public static readonly (string, string) Version = ("Tus-Resumable", "1.0.0");

    /// <summary>Returns an image whose parts all differ.</summary>
    public static byte[] CreateImage(int bytes)
    {
        var image = FakeImages.Png(bytes: bytes);
        new Random(bytes).NextBytes(image.AsSpan(41..^16));
        return image;
    }

    public static Task<ImageReply> PostAsync(
        OriginalsServer server, string url, long length, params (string, string)[] headers) =>
        server.SendAnonymouslyAsync("POST", url, null, [Version, ("Upload-Length", $"{length}"), .. headers]);

    public static async Task<TusClient> CreateAsync(
        OriginalsServer server, string url, long length, params (string, string)[] headers)
    {
        var created = await PostAsync(server, url, length, headers);
        Assert.Equal("201", created.Outcome);
        Assert.NotEmpty(created.Header("Upload-Expires"));
        return new(server, new Uri(new Uri("http://localhost" + url), created.Header("Location")).PathAndQuery);
    }

    public Task<ImageReply> SendAsync(string method, params (string, string)[] headers) =>
        Server.SendAnonymouslyAsync(method, Target, null, [Version, .. headers]);

    public Task<ImageReply> PatchAsync(int offset, byte[] bytes) =>
        PatchAsync(offset, FakeImages.Body(bytes, PatchType));

    public Task<ImageReply> PatchAsync(int offset, HttpContent body) =>
        Server.SendAnonymouslyAsync("PATCH", Target, body, Version, ("Upload-Offset", $"{offset}"));

    /// <summary>Opens a connection, and sends the headers of a PATCH request without its body.</summary>
    public async Task<RawClient> BeginPatchAsync(int offset, params string[] headers)
    {
        var client = await RawClient.ConnectAsync(new Uri(Server.Keys.Server.App.Urls.First()));
        await client.SendAsync(
            $"PATCH {Target} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nTus-Resumable: 1.0.0\r\n"
            + $"Upload-Offset: {offset}\r\nContent-Type: {PatchType}\r\n{string.Join("\r\n", headers)}\r\n\r\n");
        return client;
    }

    public async Task<int> ReadOffsetAsync() =>
        int.Parse((await SendAsync("HEAD")).Header("Upload-Offset"), CultureInfo.InvariantCulture);
}
