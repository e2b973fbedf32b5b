using System.Buffers.Text;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Millrace.Drills.Running;
using Millrace.Harness.Load;
using Millrace.Harness.Watch;

namespace Millrace.Drills.Erasure;

/// <summary>
/// A user of the marketplace, who fills a folder in every way that the API offers, and remembers what the server has
/// received and produced. Not thread-safe.
/// </summary>
internal sealed class Seller(MarketplaceClient client, int number, Random random)
{
    private const string Prepared = "w:100/f:jpg";
    private const int UnsentBytes = 100;

    public string Folder { get; } = FormattableString.Invariant($"sellers/{number}/");

    public string Portrait => Folder + "portrait.bmp";

    /// <summary>A file that was moved out of the folder, and must therefore survive the folder's erasure.</summary>
    public string Backdrop { get; } = FormattableString.Invariant($"backdrops/{number}.bmp");

    /// <summary>The options of a share card, which draws the portrait on the backdrop.</summary>
    public string CardOptions =>
        "wm:1:ce:0:0:0.9/wmu:" + Base64Url.EncodeToString(Encoding.UTF8.GetBytes("original:///" + Portrait));

    /// <summary>The files, contexts and results of jobs. They are in the bucket until the folder is erased.</summary>
    public List<DataTrace> Stored { get; } = [];

    /// <summary>Everything else that an erasure must remove, such as cached results.</summary>
    public List<DataTrace> Transient { get; } = [];

    /// <summary>The content of each original, job result and image URL that an erasure makes unavailable.</summary>
    public Dictionary<string, byte[]> Responses { get; } = [];

    /// <summary>The API's path for the result of the portrait's job.</summary>
    public string JobResult { get; private set; } = "";

    /// <summary>The paths of the uploads that send an event.</summary>
    public List<string> Events { get; } = [];

    public byte[] BackdropFile { get; } = NoiseImage.Create(random);

    public async Task FillAsync()
    {
        await client.PutAsync(GetApiPath(Portrait), CreateFile("the replaced portrait"));
        Responses[GetApiPath(Portrait)] = await PutAsync(Portrait);
        JobResult = await RunJobAsync(Portrait);
        await UploadToUrlAsync(Folder + "signed.bmp", client.PutAsync);
        await UploadToUrlAsync(Folder + "tus.bmp", (url, file) => client.UploadWithTusAsync(url, file, file.Length));
        var unfinished = CreateFile("the unfinished upload");
        var url = await SignUploadAsync(Folder + "unfinished.bmp", CreateContext("the unfinished upload", Transient));
        await client.UploadWithTusAsync(url, unfinished, unfinished.Length - UnsentBytes);

        // The event, the jobs and the cached result of this file name a path outside the folder.
        var draft = FormattableString.Invariant($"drafts/{number}.bmp");
        Responses[GetApiPath(Folder + "moved.bmp")] = await PutAsync(draft);
        await RunJobAsync(draft);
        AddResult(draft, (await client.GetAsync(client.SignUrl(Prepared, draft))).Body);
        await MoveAsync(draft, Folder + "moved.bmp");
        await client.PutAsync(GetApiPath(Folder + "backdrop.bmp"), BackdropFile);
        await MoveAsync(Folder + "backdrop.bmp", Backdrop);
        foreach (var name in (string[])["portrait", "signed", "tus"]) await ViewAsync(Prepared, $"{Folder}{name}.bmp");
    }

    /// <summary>Requests an image URL from every edge, and returns the trace of its result.</summary>
    public async Task<DataTrace> ViewEverywhereAsync(string options, string original)
    {
        var url = client.SignUrl(options, original);
        foreach (var edge in client.Edges)
            await client.RetryAsync($"GET {url}", _ => client.SendAsync(edge, HttpMethod.Get, url));
        return await ViewAsync(options, original);
    }

    /// <summary>
    /// Submits a job, and returns a function that sends an upload and an image URL to an edge. An erasure that runs at
    /// the same time must either reject them or erase them.
    /// </summary>
    public async Task<Func<Uri, Task>> PrepareRaceAsync()
    {
        var file = NoiseImage.Create(random);
        Transient.Add(DataTrace.OfImage($"the late upload of {Folder}", file));
        var url = await SignUploadAsync(Folder + "late.bmp", CreateContext("the late upload", Transient));
        await SubmitJobAsync(Portrait);
        return async edge =>
        {
            var upload = client.SendAsync(edge, HttpMethod.Put, url, new ByteArrayContent(file));
            var image = await client.SendAsync(edge, HttpMethod.Get, client.SignUrl("w:90/f:jpg", Portrait));
            if (image.Status == 200) AddResult($"the late URL of {Portrait}", image.Body);
            await upload;
        };
    }

    public static string GetApiPath(string original) => "/v1/originals/" + original;

    private async Task<DataTrace> ViewAsync(string options, string original)
    {
        var url = client.SignUrl(options, original);
        Responses[url] = (await client.GetAsync(url)).Body;
        return AddResult($"{options} of {original}", Responses[url]);
    }

    private DataTrace AddResult(string name, byte[] image)
    {
        Transient.Add(DataTrace.OfImage($"the cached result {name}", image));
        return Transient[^1];
    }

    private async Task<byte[]> PutAsync(string path)
    {
        var (file, context) = (CreateFile(path), JsonSerializer.Serialize(CreateContext(path, Stored)));
        var query = $"?webhook={DrillRegion.Receiver}&prepare={Prepared}&context={Uri.EscapeDataString(context)}";
        await client.PutAsync(GetApiPath(path) + query, file);
        Events.Add(path);
        return file;
    }

    private async Task UploadToUrlAsync(string path, Func<string, byte[], Task> upload)
    {
        var file = Responses[GetApiPath(path)] = CreateFile(path);
        await upload(await SignUploadAsync(path, CreateContext(path, Stored)), file);
        Events.Add(path);
    }

    private async Task<string> SignUploadAsync(string path, JsonObject context)
    {
        var request = new { path, webhook = DrillRegion.Receiver, context, prepare = new[] { Prepared } };
        var reply = await client.PostAsync("/v1/originals:sign-upload", request);
        return new Uri((string)JsonNode.Parse(reply.Body)!["url"]!).PathAndQuery;
    }

    private Task<Reply> MoveAsync(string from, string to) =>
        client.PostAsync("/v1/originals:move", new { source = "original:///" + from, path = to });

    private async Task<string> SubmitJobAsync(string path)
    {
        const string transform = "width=110&format=jpeg";
        var job = await client.PostAsync(
            "/v1/jobs", new { source = "original:///" + path, transform, webhook = DrillRegion.Receiver });
        return $"/v1/jobs/{JsonNode.Parse(job.Body)!["id"]}/result";
    }

    // The result is 409 until the job has finished.
    private async Task<string> RunJobAsync(string path)
    {
        var result = await SubmitJobAsync(path);
        Responses[result] = (await client.GetAsync(result)).Body;
        Stored.Add(DataTrace.OfImage($"the job result of {path}", Responses[result]));
        return result;
    }

    private byte[] CreateFile(string name)
    {
        var file = NoiseImage.Create(random);
        Stored.Add(DataTrace.OfImage($"{name} ({Folder})", file));
        return file;
    }

    private JsonObject CreateContext(string name, List<DataTrace> traces)
    {
        var secret = random.GetHexString(32);
        traces.Add(DataTrace.OfText($"the context of {name} ({Folder})", secret));
        return new() { ["secret"] = secret };
    }
}
