using System.Runtime.Versioning;
using System.Text.Json;
using Millrace.Engines;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Commands.Tests.Jobs;

/// <summary>End-to-end tests of <c>millrace jobs submit</c> against a running server.</summary>
public sealed class BatchTests(SharedService shared) : IClassFixture<SharedService>, IDisposable
{
    private const string Query = "width=80&format=webp";
    private static readonly string[] Photos = ["p10-wine.jpg", "p16-fossa.jpg", "exif6-seeding.jpg"];

    private readonly TemporaryDirectory _folder = new();

    // Each test uses its own tenant, so that it does not see the jobs of other tests.
    private readonly string _tenant = "t" + TestContext.Current.Test!.UniqueID[..16];

    private Service Service => shared.Service;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Submit_WithWatch_DownloadsTheSameResultsAsSynchronousConversion()
    {
        foreach (var photo in Photos) _folder.Write("in/deep/" + photo, TestFiles.Photo(photo));

        var (exitCode, errors) = await SubmitAsync("--watch", "--transform", Query);

        Assert.True(exitCode == 0, errors);
        Assert.Contains("3 converted, 0 failed", errors, StringComparison.Ordinal);
        foreach (var photo in Photos)
        {
            var expected = await Service.ConvertToBytesAsync(TestFiles.Photo(photo), Query);
            var made = Path.Combine(_folder["out/deep"], Path.ChangeExtension(photo, "webp"));
            Assert.Equal(expected, File.ReadAllBytes(made));
        }
    }

    [Fact]
    public async Task Submit_WhenRepeated_ReplacesATruncatedResult()
    {
        _folder.Write("in/a.jpg", TestFiles.Photo(Photos[0]));
        await SubmitAsync("--watch", "--transform", Query);
        var intact = File.ReadAllBytes(_folder["out/a.webp"]);
        _folder.Write("out/a.webp", intact[..(intact.Length / 2)]);

        var (exitCode, errors) = await SubmitAsync("--watch", "--transform", Query);

        Assert.True(exitCode == 0, errors);
        Assert.Equal(intact, File.ReadAllBytes(_folder["out/a.webp"]));
    }

    [Fact]
    public async Task Submit_ReplacesAResultBehindALink_OnlyWithFollowLinks()
    {
        var photo = TestFiles.Photo(Photos[0]);
        _folder.Write("in/2026/a.jpg", photo);
        var outside = _folder.Write("disk/a.webp", photo);
        Directory.CreateDirectory(_folder["out"]);
        File.CreateSymbolicLink(_folder["in/latest"], "2026");
        File.CreateSymbolicLink(_folder["out/2026"], "../disk");
        File.CreateSymbolicLink(_folder["out/latest"], "2026");

        var (exitCode, errors) = await SubmitAsync("--watch", "--transform", Query);

        Assert.Equal(1, exitCode);
        Assert.Contains(outside, errors, StringComparison.Ordinal);
        Assert.Equal(photo, File.ReadAllBytes(outside));
        Assert.Equal(0, (await SubmitAsync("--watch", "--transform", Query, "--follow-links")).ExitCode);
        Assert.Equal(await Service.ConvertToBytesAsync(photo, Query), File.ReadAllBytes(outside));
    }

    [Fact]
    public async Task Submit_WithTwoTransforms_WritesAFileForEach()
    {
        _folder.Write("in/a.jpg", TestFiles.Photo(Photos[0]));
        _folder.Write("in/a.JPEG", TestFiles.Photo(Photos[1]));

        var (exitCode, errors) = await SubmitAsync(
            "--watch", "--transform", "small:width=40&format=png", "--transform", "large:width=90");

        Assert.True(exitCode == 0, errors);
        Assert.Equal(
            [".millrace-jobs", "a.JPEG.large.jpg", "a.JPEG.small.png", "a.jpg.large.jpg", "a.jpg.small.png"],
            Directory.GetFiles(_folder["out"]).Select(Path.GetFileName).Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData(UnixFileMode.UserRead, false)]
    [InlineData(UnixFileMode.UserRead | UnixFileMode.OtherRead, true)]
    [SupportedOSPlatform("linux")]
    public async Task Submit_WithAWorldReadableKeyFile_Warns(UnixFileMode mode, bool warns)
    {
        _folder.Write("in/a.jpg", TestFiles.Photo(Photos[0]));
        var key = _folder.Write("key", "a-key"u8.ToArray());
        File.SetUnixFileMode(key, mode);

        var (exitCode, errors) = await SubmitAsync("--transform", Query, "--key-file", key);

        Assert.True(exitCode == 0, errors);
        Assert.Equal(warns, errors.Contains($"chmod 600 '{key}'", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Submit_WhenRepeated_CreatesNoDuplicateJobs()
    {
        foreach (var photo in Photos) _folder.Write("in/" + photo, TestFiles.Photo(photo));
        await SubmitAsync("--transform", Query);

        // Without the journal, only the idempotency keys prevent duplicate jobs.
        File.Delete(_folder["out/.millrace-jobs"]);
        await SubmitAsync("--watch", "--transform", Query);
        var (exitCode, errors) = await SubmitAsync("--watch", "--transform", Query);

        Assert.True(exitCode == 0, errors);
        Assert.Equal(3, await CountJobsAsync());
    }

    [Fact]
    public async Task Submit_WhenInterrupted_ResumesWithoutDuplicateJobs()
    {
        for (var number = 0; number < 60; number++)
            _folder.Write($"in/{number}.jpg", [.. TestFiles.Photo(Photos[number % 3]), (byte)number]);
        await using (var stopped = MillraceProcess.Start(Arguments("--watch", "--transform", Query)))
        {
            await Wait.UntilAsync(
                () => Directory.Exists(_folder["out"]) && Directory.GetFiles(_folder["out"]).Length > 5,
                "some results are written");
            stopped.Signal(Signals.Terminate);
            Assert.Equal(1, await stopped.WaitForExitAsync());
            Assert.Contains("Run the same command again to resume", stopped.Errors, StringComparison.Ordinal);
        }
        Assert.InRange(Directory.GetFiles(_folder["out"], "*.webp").Length, 1, 59);

        var (exitCode, errors) = await SubmitAsync("--watch", "--transform", Query);

        Assert.True(exitCode == 0, errors);
        Assert.Equal(60, Directory.GetFiles(_folder["out"], "*.webp").Length);
        Assert.Equal(60, await CountJobsAsync());
    }

    [Fact]
    public async Task Submit_WithAnInvalidImage_ReportsItAndConvertsTheRest()
    {
        _folder.Write("in/good.jpg", TestFiles.Photo(Photos[0]));
        _folder.Write("in/bad.jpg", "no image at all"u8.ToArray());

        var (exitCode, errors) = await SubmitAsync("--watch", "--transform", Query);

        Assert.Equal(1, exitCode);
        Assert.Contains("bad.jpg: ", errors, StringComparison.Ordinal);
        Assert.Contains("1 converted, 1 failed", errors, StringComparison.Ordinal);
        Assert.True(File.Exists(_folder["out/good.webp"]));
    }

    [Fact]
    public async Task Submit_WithANonImageFile_SkipsItAndExitsWith1()
    {
        _folder.Write("in/good.jpg", TestFiles.Photo(Photos[0]));
        _folder.Write("in/notes.txt", "to do"u8.ToArray());

        var (exitCode, errors) = await SubmitAsync("--watch", "--transform", Query);

        Assert.Equal(1, exitCode);
        Assert.Contains("notes.txt", errors, StringComparison.Ordinal);
        Assert.True(File.Exists(_folder["out/good.webp"]));
    }

    [Fact]
    public async Task Submit_WhenTheServerIsUnreachable_RetriesUntilTheTimeout()
    {
        _folder.Write("in/a.jpg", TestFiles.Photo(Photos[0]));

        var (exitCode, _, errors) = await MillraceProcess.RunAsync(
        [
            "jobs", "submit", _folder["in"], "--output", _folder["out"], "--server", "http://127.0.0.1:9",
            "--transform", Query, "--patience", "1",
        ]);

        Assert.Equal(1, exitCode);
        Assert.Contains("kept failing for 1 s", errors, StringComparison.Ordinal);
        Assert.Contains("Run the same command again to resume", errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("width=-1", "width")]
    [InlineData("no=such", "no")]
    public async Task Submit_WithAnInvalidTransform_IsRejectedBeforeSubmitting(string transform, string named)
    {
        _folder.Write("in/a.jpg", TestFiles.Photo(Photos[0]));

        var (exitCode, errors) = await SubmitAsync("--transform", transform);

        Assert.Equal(2, exitCode);
        Assert.Contains(named, errors, StringComparison.Ordinal);
        Assert.Equal(0, await CountJobsAsync());
    }

    private async Task<(int ExitCode, string Errors)> SubmitAsync(params string[] more)
    {
        var (exitCode, _, errors) = await MillraceProcess.RunAsync(Arguments(more));
        return (exitCode, errors);
    }

    private IEnumerable<string> Arguments(params string[] more) =>
    [
        "jobs", "submit", _folder["in"], "--output", _folder["out"], "--server", Service.Address.ToString(),
        "--tenant", _tenant, .. more,
    ];

    private async Task<int> CountJobsAsync()
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, "/v1/jobs?limit=100");
        request.Headers.Add("Millrace-Tenant", _tenant);
        using var response = await Service.Client.SendAsync(request, Cancel);
        using var list = JsonDocument.Parse(await response.Content.ReadAsStringAsync(Cancel));
        return list.RootElement.GetProperty("jobs").GetArrayLength();
    }
}
