using System.Diagnostics;
using System.Text.RegularExpressions;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Reference.Tests.Examples;

/// <summary>A <c>millrace serve</c> process that renders examples.</summary>
internal sealed partial class ExampleServer : IAsyncDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("millrace-reference-");
    private readonly HttpClient _client = new();
    private readonly ChildProcess _process;

    public ExampleServer()
    {
        var sources = _directory.CreateSubdirectory("sources").FullName;
        ExampleSources.WriteAll(sources);
        var data = Path.Combine(_directory.FullName, "data");
        var start = new ProcessStartInfo(
            TestFiles.Executable,
            ["serve", "--open", "--urls", "http://127.0.0.1:0", "--data", data, "--images", sources]);
        start.Environment["Logging__LogLevel__Default"] = "Warning";
        start.Environment["Pictures__Watermark__Path"] = GetSourcePath(ExampleSources.Logo);
        start.Environment["Pictures__Url__AllowLimits"] = "true";
        start.Environment["Pictures__Url__Presets__0"] = $"{UrlExamples.PresetName}={UrlExamples.PresetOptions}";
        _process = new(start);
    }

    public string GetSourcePath(string name) => Path.Combine(_directory.FullName, "sources", name);

    public async Task WaitUntilReadyAsync(CancellationToken cancel)
    {
        var line = await _process.ReadLineAsync().WaitAsync(cancel) ?? _process.Errors;
        Assert.Matches(ListenUrl(), line);
        _client.BaseAddress = new Uri(ListenUrl().Match(line).Value);
    }

    public async Task<(string Extension, byte[] Bytes)> RenderAsync(Example example, CancellationToken cancel)
    {
        using var response = example.IsUpload
            ? await UploadAsync(example, cancel)
            : await _client.GetAsync($"/unsafe/{example.Text}/plain/local:///{example.Source}", cancel);
        if (!response.IsSuccessStatusCode)
            Assert.Fail($"{example.Text}: {await response.Content.ReadAsStringAsync(cancel)}");
        return (response.Content.Headers.ContentType!.MediaType!.Split('/')[1],
            await response.Content.ReadAsByteArrayAsync(cancel));
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await _process.DisposeAsync();
        _directory.Delete(recursive: true);
    }

    private async Task<HttpResponseMessage> UploadAsync(Example example, CancellationToken cancel)
    {
        using var form = new MultipartFormDataContent { { Read(example.Source), "file", example.Source } };
        if (example.Text.Contains("watermark=upload", StringComparison.Ordinal))
            form.Add(Read(ExampleSources.Logo), "watermark", ExampleSources.Logo);
        return await _client.PostAsync($"/v1/images:convert?{example.Text}", form, cancel);
    }

    private ByteArrayContent Read(string source) => new(File.ReadAllBytes(GetSourcePath(source)));

    [GeneratedRegex(@"http://127\.0\.0\.1:\d+")]
    private static partial Regex ListenUrl();
}
