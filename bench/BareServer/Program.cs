using NetVips;

// The baseline for the service benchmarks: a resizing server without limits, queue, isolation or metering.
const int AnyHeight = 10_000_000;

NetVips.NetVips.Concurrency = 1;
Cache.Max = 0;
var builder = WebApplication.CreateSlimBuilder(args);
builder.Logging.ClearProviders();
var app = builder.Build();
app.MapPost("/", async (
    HttpRequest request, bool optimise = true, int width = 300, string format = "jpeg", int quality = 80) =>
{
    using var body = new MemoryStream((int)(request.ContentLength ?? 0));
    await request.Body.CopyToAsync(body, request.HttpContext.RequestAborted);
    using var image = Image.ThumbnailBuffer(body.ToArray(), width, height: AnyHeight);
    var result = format == "webp"
        ? image.WebpsaveBuffer(q: quality, keep: Enums.ForeignKeep.None)
        : image.JpegsaveBuffer(q: quality, optimizeCoding: optimise, keep: Enums.ForeignKeep.None);
    return Results.Bytes(result, "image/" + format);
});
await app.RunAsync();
