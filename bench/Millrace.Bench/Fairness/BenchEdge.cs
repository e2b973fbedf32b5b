using System.Buffers.Binary;
using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Millrace.Core.Identity;
using Millrace.Core.Usage;
using Millrace.Edge;
using Millrace.Edge.Http.Callers;
using Millrace.Identity.Following;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;

namespace Millrace.Bench.Fairness;

/// <summary>An in-process edge with a stub converter.</summary>
internal sealed class BenchEdge : IAsyncDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);
    private static readonly byte[] Result = new byte[1024];

    /// <summary>A fake PNG that has a valid header but no valid pixel data.</summary>
    public static readonly Photo FakeImage = new("made.png", Png());

    private readonly WebApplication _app;

    private BenchEdge(WebApplication app) => _app = app;

    /// <summary>The URL of the convert endpoint.</summary>
    public Uri Address => new(new Uri(_app.Urls.Single()), "/v1/images:convert?width=300&format=jpeg");

    /// <summary>Starts an edge.</summary>
    /// <param name="refusals">Receives the server-side duration of each 429 response in milliseconds.</param>
    public static async Task<BenchEdge> StartAsync(
        IIdentityFeed feed, IConverter converter, ConcurrentQueue<double> refusals,
        (string Key, string Value)[] settings, CancellationToken cancellationToken)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Configuration.AddInMemoryCollection(settings.ToDictionary(s => s.Key, s => (string?)s.Value));
        builder.Services.AddSingleton<IUsageRecorder>(new DiscardingUsageRecorder());
        builder.Services.AddEdge();
        builder.Services.AddSingleton(feed).AddEdgeIdentity(seed: 1);

        // Register the converter last so that it replaces the dispatcher, which would need workers.
        builder.Services.AddSingleton(converter);
        var app = builder.Build();
        app.Use(next => context => TimeRejectionAsync(context, next, refusals));
        app.MapEdge();
        await app.StartAsync(cancellationToken);
        while (app.Services.GetService<IdentityCache>() is { Table: null })
            await Task.Delay(PollInterval, TimeProvider.System, cancellationToken);
        return new BenchEdge(app);
    }

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    /// <summary>Creates a successful outcome with a 1 KB image.</summary>
    public static ConversionOutcome CreateOutcome() => ConversionOutcome.From(
        new ConvertedImage(Result, ImageFormat.Jpeg, 40, 30, 1, new ImageHeader(ImageFormat.Png, 40, 30), null),
        new ConversionTiming(TimeSpan.Zero, TimeSpan.FromMilliseconds(1), 1));

    private static async Task TimeRejectionAsync(
        HttpContext context, RequestDelegate next, ConcurrentQueue<double> refusals)
    {
        var began = TimeProvider.System.GetTimestamp();
        await next(context);
        if (context.Response.StatusCode == StatusCodes.Status429TooManyRequests)
            refusals.Enqueue(TimeProvider.System.GetElapsedTime(began).TotalMilliseconds);
    }

    // The edge reads only the header.
    private static byte[] Png()
    {
        var picture = new byte[1024];
        ReadOnlySpan<byte> start =
            [0x89, 0x50, 0x4E, 0x47, 0x0D, 0x0A, 0x1A, 0x0A, 0, 0, 0, 13, 0x49, 0x48, 0x44, 0x52];
        start.CopyTo(picture);
        BinaryPrimitives.WriteInt32BigEndian(picture.AsSpan(16), 40);
        BinaryPrimitives.WriteInt32BigEndian(picture.AsSpan(20), 30);
        ReadOnlySpan<byte> kind = [8, 2, 0, 0, 0];
        kind.CopyTo(picture.AsSpan(24));
        BinaryPrimitives.WriteInt32BigEndian(picture.AsSpan(33), picture.Length - 33 - 12);
        "IDAT"u8.CopyTo(picture.AsSpan(37));
        return picture;
    }
}
