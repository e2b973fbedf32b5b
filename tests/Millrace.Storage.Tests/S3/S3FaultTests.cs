using Microsoft.AspNetCore.Http;
using Millrace.Contracts.Objects;
using Millrace.Core.Objects;
using Millrace.Storage.S3;
using Millrace.Testing;

namespace Millrace.Storage.Tests.S3;

/// <summary>Tests the S3 store with lost, late, truncated and error responses.</summary>
[Trait("Suite", "engines")]
public sealed class S3FaultTests(SharedSwift swift)
{
    private const int TriesMax = 3;

    [Fact]
    public async Task Create_WhenFirstResponseIsLost_RecognizesOwnObjectOnRetry()
    {
        var puts = 0;
        var options = await OptionsAsync();
        await using var proxy = await S3Proxy.OpenAsync(options.Endpoint!, async (context, proxy) =>
        {
            if (!IsPutTo(context, "/a") || Interlocked.Increment(ref puts) > 1)
            {
                await proxy.PassAsync(context);
                return;
            }
            using var answer = await proxy.ForwardAsync(context);
            context.Abort();
        });
        using var store = swift.Open(options with { Endpoint = proxy.Endpoint });

        Assert.Equal(PutOutcome.Stored, await store.PutAsync("a", "mine"));

        Assert.Equal(2, puts);
        Assert.Equal(PutOutcome.Exists, await store.PutAsync("a", "another's"));
        Assert.Equal("mine", await store.GetAsync("a"));
    }

    [Fact]
    public async Task Operations_WhenStoreIsBrieflyUnavailable_AreRetried()
    {
        var calls = 0;
        var options = await OptionsAsync();
        await using var proxy = await S3Proxy.OpenAsync(options.Endpoint!, (context, proxy) =>
        {
            if (Interlocked.Increment(ref calls) % TriesMax == 0) return proxy.PassAsync(context);
            return RespondAsync(context, StatusCodes.Status503ServiceUnavailable);
        });
        using var store = swift.Open(options with { Endpoint = proxy.Endpoint });

        Assert.Equal(PutOutcome.Stored, await store.PutAsync("a", "text"));
        Assert.Equal("text", await store.GetAsync("a"));
        Assert.Equal(["a"], await store.KeysAsync());
        await store.DeleteAsync("a");
        Assert.Null(await store.GetAsync("a"));
    }

    [Theory]
    [InlineData(StatusCodes.Status503ServiceUnavailable, ObjectStoreFault.Unavailable, TriesMax)]
    [InlineData(StatusCodes.Status500InternalServerError, ObjectStoreFault.Unavailable, TriesMax)]
    [InlineData(StatusCodes.Status429TooManyRequests, ObjectStoreFault.Unavailable, TriesMax)]
    [InlineData(StatusCodes.Status507InsufficientStorage, ObjectStoreFault.Full, 1)]
    [InlineData(StatusCodes.Status413PayloadTooLarge, ObjectStoreFault.Full, 1)]
    [InlineData(StatusCodes.Status403Forbidden, ObjectStoreFault.Refused, 1)]
    [InlineData(StatusCodes.Status301MovedPermanently, ObjectStoreFault.Refused, 1)]
    public async Task Put_WithErrorStatus_MapsFaultAndLimitsAttempts(int status, ObjectStoreFault fault, int tries)
    {
        var calls = 0;
        var options = await OptionsAsync();
        await using var proxy = await S3Proxy.OpenAsync(options.Endpoint!, (context, _) =>
        {
            Interlocked.Increment(ref calls);
            return RespondAsync(context, status);
        });
        using var store = swift.Open(options with { Endpoint = proxy.Endpoint });

        var failure = await Assert.ThrowsAsync<ObjectStoreException>(
            () => store.PutAsync("a", "text", PutMode.Replace));

        Assert.Equal((fault, tries), (failure.Fault, calls));
        Assert.Contains(
            status.ToString(System.Globalization.CultureInfo.InvariantCulture), failure.Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Put_LargeNonSeekableContent_IsNotRetried()
    {
        var calls = 0;
        var options = await OptionsAsync() with { KeptBytesMax = 1_000 };
        await using var proxy = await S3Proxy.OpenAsync(options.Endpoint!, (context, _) =>
        {
            Interlocked.Increment(ref calls);
            return RespondAsync(context, StatusCodes.Status503ServiceUnavailable);
        });
        using var store = swift.Open(options with { Endpoint = proxy.Endpoint });

        await Assert.ThrowsAsync<ObjectStoreException>(() => store.PutAsync(
            ObjectKey.Parse("a"), new GeneratedStream(1_001), 1_001, PutMode.Replace, CancellationToken.None).Within());

        Assert.Equal(1, calls);
    }

    [Fact]
    public async Task Operations_WhenStoreDoesNotRespond_TimeOut()
    {
        var options = await OptionsAsync() with { SilenceTimeout = TimeSpan.FromSeconds(0.5), TriesMax = 2 };
        await using var proxy = await S3Proxy.OpenAsync(options.Endpoint!, SilentAsync);
        using var store = swift.Open(options with { Endpoint = proxy.Endpoint });

        foreach (var call in new Func<Task>[]
        {
            () => store.PutAsync("a", "text", PutMode.Replace), () => store.GetAsync("a"), () => store.KeysAsync(),
        })
        {
            var failure = await Assert.ThrowsAsync<ObjectStoreException>(call);
            Assert.Equal(ObjectStoreFault.Unavailable, failure.Fault);
            Assert.Contains("timed out after 0.5 s", failure.Message, StringComparison.Ordinal);
        }

        static Task SilentAsync(HttpContext context, S3Proxy proxy)
        {
            var ended = new TaskCompletionSource();
            context.RequestAborted.Register(ended.SetResult);
            return ended.Task;
        }
    }

    [Fact]
    public async Task Get_WhenDownloadIsTruncated_ThrowsDuringRead()
    {
        var isOpen = new TaskCompletionSource();
        var options = await OptionsAsync();
        await using var proxy = await S3Proxy.OpenAsync(options.Endpoint!, async (context, proxy) =>
        {
            if (!HttpMethods.IsGet(context.Request.Method) || !context.Request.Path.Value!.EndsWith("/a"))
            {
                await proxy.PassAsync(context);
                return;
            }
            context.Response.ContentLength = 1_000;
            await context.Response.Body.WriteAsync(new byte[500]);
            await context.Response.Body.FlushAsync();
            await isOpen.Task;
            context.Abort();
        });
        using var store = swift.Open(options with { Endpoint = proxy.Endpoint });
        await using var found = await store.GetAsync(ObjectKey.Parse("a"), null, CancellationToken.None);

        isOpen.SetResult();
        var failure = await Assert.ThrowsAsync<ObjectStoreException>(
            () => found!.Content.CopyToAsync(Stream.Null, CancellationToken.None));

        Assert.Equal(ObjectStoreFault.Broken, failure.Fault);
    }

    private static bool IsPutTo(HttpContext context, string end) => HttpMethods.IsPut(context.Request.Method)
        && context.Request.Path.Value!.EndsWith(end, StringComparison.Ordinal);

    private static async Task RespondAsync(HttpContext context, int status)
    {
        await context.Request.Body.CopyToAsync(Stream.Null);
        context.Response.StatusCode = status;
    }

    private async Task<S3ObjectStoreOptions> OptionsAsync() => await swift.OptionsAsync() with
    {
        TriesMax = TriesMax,
        RetryDelay = TimeSpan.FromMilliseconds(5),
    };
}
