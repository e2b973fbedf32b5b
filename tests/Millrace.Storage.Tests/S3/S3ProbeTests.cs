using System.Collections.Concurrent;
using System.Security.Cryptography;
using Amazon.Runtime;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Millrace.Contracts.Objects;
using Millrace.Core.Objects;
using Millrace.Engines.Swift;
using Millrace.Storage.S3;
using Millrace.Testing;

namespace Millrace.Storage.Tests.S3;

/// <summary>
/// Tests the startup check: an unsuitable bucket is rejected with a clear message, and an unavailable store is retried.
/// </summary>
[Trait("Suite", "engines")]
public sealed class S3ProbeTests(SharedSwift swift)
{
    [Fact]
    public async Task Check_WhenStoreIgnoresIfNoneMatch_Throws()
    {
        var options = await swift.OptionsAsync();
        await using var proxy = await S3Proxy.OpenAsync(options.Endpoint!, IgnoreAsync);
        using var store = swift.Open(options with { Endpoint = proxy.Endpoint });

        var refusal = await Assert.ThrowsAsync<ObjectStoreException>(() => store.CheckAsync(CancellationToken.None));

        Assert.Equal(ObjectStoreFault.Refused, refusal.Fault);
        Assert.Contains("ignores 'If-None-Match: *'", refusal.Message, StringComparison.Ordinal);
        refusal = await Assert.ThrowsAsync<ObjectStoreException>(() => store.PutAsync("a", "text"));
        Assert.Equal(ObjectStoreFault.Refused, refusal.Fault);
        Assert.Empty(await store.KeysAsync());
    }

    [Fact]
    public async Task Check_WhenMissingObjectsAreForbidden_NamesThePermission()
    {
        var options = await swift.OptionsAsync();
        await using var proxy = await S3Proxy.OpenAsync(options.Endpoint!, (context, proxy) =>
            HttpMethods.IsHead(context.Request.Method)
                ? RespondAsync(context, StatusCodes.Status403Forbidden)
                : proxy.PassAsync(context));
        using var store = swift.Open(options with { Endpoint = proxy.Endpoint });

        var error = await Assert.ThrowsAsync<ObjectStoreException>(() => store.CheckAsync(CancellationToken.None));

        Assert.Contains("s3:ListBucket", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Check_WhenCreatesAreNotAtomic_Throws()
    {
        var options = await swift.OptionsAsync() with { AllowRacingCreates = false };
        var racers = 0;
        await using var proxy = await S3Proxy.OpenAsync(options.Endpoint!, (context, proxy) =>
        {
            // The probe's first two creates are sequential. The later ones are concurrent.
            var isCreate = context.Request.Headers.IfNoneMatch.Count > 0;
            return isCreate && Interlocked.Increment(ref racers) > 2
                ? IgnoreAsync(context, proxy)
                : proxy.PassAsync(context);
        });
        using var store = swift.Open(options with { Endpoint = proxy.Endpoint });

        var refusal = await Assert.ThrowsAsync<ObjectStoreException>(() => store.CheckAsync(CancellationToken.None));

        Assert.Equal(ObjectStoreFault.Refused, refusal.Fault);
        Assert.Contains("concurrent create-only writes", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Check_WhenStoreThrottlesPutsPerKey_Succeeds()
    {
        var options = await swift.OptionsAsync() with { AllowRacingCreates = false };
        var putAt = new ConcurrentDictionary<string, long>();
        await using var proxy = await S3Proxy.OpenAsync(options.Endpoint!, async (context, proxy) =>
        {
            // Cloudflare R2 allows one put per key per second. The test scales that second to 25 ms, which is five
            // times the maximum first retry delay.
            string name = context.Request.Path;
            var isPut = HttpMethods.IsPut(context.Request.Method);
            if (isPut && !putAt.TryAdd(name, long.MaxValue) && (putAt[name] == long.MaxValue
                || TimeProvider.System.GetElapsedTime(putAt[name]) < TimeSpan.FromMilliseconds(25)))
            {
                await RespondAsync(context, StatusCodes.Status429TooManyRequests);
                return;
            }
            await proxy.PassAsync(context);
            if (isPut) putAt[name] = TimeProvider.System.GetTimestamp();
        });
        using var store = swift.Open(
            options with { Endpoint = proxy.Endpoint, RetryDelay = TimeSpan.FromMilliseconds(5) });

        await store.CheckAsync(CancellationToken.None);

        Assert.Equal(PutOutcome.Stored, await store.PutAsync("a", "text"));
        Assert.Equal(PutOutcome.Exists, await store.PutAsync("a", "another's"));
    }

    [Theory]
    [InlineData("InvalidRequest",
        "Content-MD5 OR x-amz-checksum- HTTP header is required for Put Object requests with Object Lock parameters")]
    [InlineData("MissingContentMD5", "Missing required header for this request: Content-Md5.")]
    public async Task Put_WithObjectLock_SendsChecksum(string code, string refusal)
    {
        var options = await swift.OptionsAsync() with { KeptBytesMax = 1_000 };
        var checksums = new ConcurrentQueue<string>();
        var content = new MemoryStream();
        await new GeneratedStream(2_000).CopyToAsync(content, TestContext.Current.CancellationToken);
        await using var proxy = await S3Proxy.OpenAsync(options.Endpoint!, async (context, proxy) =>
        {
            var sum = context.Request.Headers["x-amz-checksum-sha256"].ToString();
            if (HttpMethods.IsPut(context.Request.Method) && sum.Length == 0)
            {
                await RespondAsync(context, StatusCodes.Status400BadRequest);
                context.Response.ContentType = "application/xml";
                await context.Response.WriteAsync($"<Error><Code>{code}</Code><Message>{refusal}</Message></Error>");
                return;
            }
            if (sum.Length > 0) checksums.Enqueue(sum);
            await proxy.PassAsync(context);
        });
        using var store = swift.Open(options with { Endpoint = proxy.Endpoint });

        await store.CheckAsync(CancellationToken.None);
        Assert.Equal(PutOutcome.Stored, await store.PutAsync("short", "text"));
        Assert.Equal(PutOutcome.Stored, await store.PutAsync(
            ObjectKey.Parse("long"), new GeneratedStream(2_000), 2_000, PutMode.Create,
            CancellationToken.None).Within());

        Assert.Equal("text", await store.GetAsync("short"));
        Assert.Equal(
            new[] { "text"u8.ToArray(), content.ToArray() }.Select(one => Convert.ToBase64String(SHA256.HashData(one))),
            checksums.TakeLast(2));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Check_WithoutDeletePermission_SucceedsOnlyForWriteOnceStore(bool isArchive)
    {
        var options = await swift.OptionsAsync() with { WriteOnce = isArchive };
        await using var proxy = await S3Proxy.OpenAsync(options.Endpoint!, (context, proxy) =>
        {
            if (!HttpMethods.IsDelete(context.Request.Method)) return proxy.PassAsync(context);
            context.Response.StatusCode = StatusCodes.Status403Forbidden;
            return Task.CompletedTask;
        });
        using var store = swift.Open(options with { Endpoint = proxy.Endpoint });

        var failure = await Record.ExceptionAsync(() => store.CheckAsync(CancellationToken.None));

        Assert.Equal(isArchive, failure is null);
    }

    [Fact]
    public async Task KeepsVersions_WithoutVersioning_IsFalse()
    {
        using var store = swift.Open(await swift.OptionsAsync());

        Assert.False(await store.KeepsVersionsAsync(CancellationToken.None));
    }

    [Fact]
    public async Task Check_WhenCreateOnlyPutIsUnsupported_Throws()
    {
        var options = await swift.OptionsAsync();
        await using var proxy = await S3Proxy.OpenAsync(options.Endpoint!, (context, proxy) =>
        {
            if (context.Request.Headers.IfNoneMatch.Count == 0) return proxy.PassAsync(context);
            context.Response.StatusCode = StatusCodes.Status501NotImplemented;
            return Task.CompletedTask;
        });
        using var store = swift.Open(options with { Endpoint = proxy.Endpoint });

        var refusal = await Assert.ThrowsAsync<ObjectStoreException>(() => store.CheckAsync(CancellationToken.None));

        Assert.Equal(ObjectStoreFault.Refused, refusal.Fault);
        Assert.Contains("does not support create-only writes", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Get_WhenBucketIsMissing_Throws()
    {
        using var store = swift.Open(await swift.OptionsAsync() with { Bucket = "missing" });

        var refusal = await Assert.ThrowsAsync<ObjectStoreException>(
            () => store.GetAsync(ObjectKey.Parse("a"), null, CancellationToken.None));

        Assert.Equal(ObjectStoreFault.Refused, refusal.Fault);
        Assert.Contains("404 NoSuchBucket", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Check_WhenBucketIsMissing_Throws()
    {
        using var store = swift.Open(await swift.OptionsAsync() with { Bucket = "missing" });

        var refusal = await Assert.ThrowsAsync<ObjectStoreException>(() => store.CheckAsync(CancellationToken.None));

        Assert.Equal(ObjectStoreFault.Refused, refusal.Fault);
        Assert.Contains("'missing'", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("does not exist", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(SwiftCluster.AccessKey, "wrong")]
    [InlineData("nobody", SwiftCluster.SecretKey)]
    public async Task Operations_WithWrongCredentials_ThrowWithoutLeakingSecret(string access, string secret)
    {
        using var store = swift.Open(await swift.OptionsAsync(), new BasicAWSCredentials(access, secret));

        foreach (var call in new Func<Task>[]
        {
            () => store.CheckAsync(CancellationToken.None), () => store.PutAsync("a", "text", PutMode.Replace),
            () => store.GetAsync("a"), () => store.KeysAsync(), () => store.DeleteAsync("a"),
        })
        {
            var refusal = await Assert.ThrowsAsync<ObjectStoreException>(call);
            Assert.Equal(ObjectStoreFault.Refused, refusal.Fault);
            Assert.DoesNotContain(secret, refusal.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Host_WhenBucketIsUnsuitable_DoesNotStart()
    {
        var options = await swift.OptionsAsync();
        await using var proxy = await S3Proxy.OpenAsync(options.Endpoint!, IgnoreAsync);
        using var host = Host(options with { Endpoint = proxy.Endpoint });

        var refusal = await Assert.ThrowsAsync<ObjectStoreException>(
            () => host.StartAsync(TestContext.Current.CancellationToken));

        Assert.Contains("ignores 'If-None-Match: *'", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Host_WhenStoreIsDown_StartsAndBecomesReadyLater()
    {
        var options = await swift.OptionsAsync();
        var isDown = true;
        await using var proxy = await S3Proxy.OpenAsync(options.Endpoint!, (context, proxy) =>
        {
            if (!Volatile.Read(ref isDown)) return proxy.PassAsync(context);
            context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
            return Task.CompletedTask;
        });
        using var host = Host(options with { Endpoint = proxy.Endpoint });

        await host.StartAsync(TestContext.Current.CancellationToken);

        var health = host.Services.GetRequiredService<StorageHealth>();
        Assert.Contains("503", health.NotReadyReason, StringComparison.Ordinal);
        Volatile.Write(ref isDown, false);
        await Wait.UntilAsync(() => health.NotReadyReason is null, "the store is ready");
        var store = host.Services.GetRequiredService<IObjectStore>();
        Assert.Equal(PutOutcome.Stored, await store.PutAsync("a", "text"));
        await host.StopAsync(TestContext.Current.CancellationToken);
    }

    private static async Task RespondAsync(HttpContext context, int status)
    {
        await context.Request.Body.CopyToAsync(Stream.Null);
        context.Response.StatusCode = status;
    }

    // Simulates a store that ignores If-None-Match. The header is signed and cannot be removed, so the proxy changes
    // the response instead.
    private static Task IgnoreAsync(HttpContext context, S3Proxy proxy)
    {
        context.Response.OnStarting(() =>
        {
            if (context.Response.StatusCode == StatusCodes.Status412PreconditionFailed)
                context.Response.StatusCode = StatusCodes.Status200OK;
            return Task.CompletedTask;
        });
        return proxy.PassAsync(context);
    }

    private static IHost Host(S3ObjectStoreOptions options)
    {
        Environment.SetEnvironmentVariable("AWS_ACCESS_KEY_ID", SwiftCluster.AccessKey);
        Environment.SetEnvironmentVariable("AWS_SECRET_ACCESS_KEY", SwiftCluster.SecretKey);
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.ClearProviders();
        builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["Storage:S3:Endpoint"] = options.Endpoint!.AbsoluteUri,
            ["Storage:S3:Bucket"] = options.Bucket,
            ["Storage:S3:Prefix"] = options.Prefix,
            ["Storage:S3:AllowRacingCreates"] = options.AllowRacingCreates.ToString(),
            ["Storage:S3:RetryDelay"] = "00:00:00.010",
            ["Storage:S3:ProbeInterval"] = "00:00:00.050",
        });
        builder.Services.AddS3ObjectStore();
        return builder.Build();
    }
}
