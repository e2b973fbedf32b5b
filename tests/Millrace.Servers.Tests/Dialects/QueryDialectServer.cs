using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using ImageMagick;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Dialects;

/// <summary>A server with imgix and ImageSharp.Web URLs, and with the mounts of the guide for frameworks.</summary>
public sealed class QueryDialectServer : IAsyncLifetime, IDisposable
{
    public const string Token = "a1B2c3D4";
    public const string Secret = "AQIDBAU=";

    private const string Mounts = $$"""
        [
          { "Name": "imgix", "Key": "{{Token}}" },
          { "Name": "imgix", "PathPrefix": "/ix", "AllowUnsigned": true },
          { "Name": "imagesharp", "PathPrefix": "/is", "AllowUnsigned": true },
          { "Name": "imagesharp", "PathPrefix": "/signed", "Key": "{{Secret}}", "AllowUnsignedFiles": true }
        ]
        """;

    private readonly TemporaryDirectory _images = new();
    private Service _service = null!;

    /// <summary>The content of photo.png, a photograph of 600 × 400 pixels.</summary>
    public byte[] Photo { get; } = PathDialectServer.CreatePhoto();

    public HttpClient Client => _service.Client;

    public async ValueTask InitializeAsync()
    {
        foreach (var name in (string[])["photo.png", "é +,(1)%.png"]) _images.Write(name, Photo);
        using var mark = new MagickImage(MagickColors.Red, 40, 20);
        _images.Write("mark.png", mark.ToByteArray(MagickFormat.Png24));
        _images.Write("notes.txt", "not an image"u8.ToArray());
        var guide = await File.ReadAllTextAsync(Path.Combine(TestFiles.Root, "docs/guides/frameworks.md"));
        var mounts = Regex.Matches(guide, "```json(.*?)```", RegexOptions.Singleline)
            .Select(block => JsonNode.Parse(block.Groups[1].Value)!["Pictures"]!["Dialects"]!)
            .Append(JsonNode.Parse(Mounts)!).SelectMany(list => list.AsArray());
        _service = await Service.StartAsync(
            ["--images", _images.Path], $$"""{ "Pictures": { "Dialects": [{{string.Join(',', mounts)}}] } }""");
    }

    public void AddFile(string name, byte[] content) => _images.Write(name, content);

    public ValueTask DisposeAsync() => _service?.DisposeAsync() ?? ValueTask.CompletedTask;

    public void Dispose() => _images.Dispose();
}
