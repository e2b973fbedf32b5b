using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Http;
using Millrace.Core.Objects;
using Millrace.Storage.ImageSources.Buckets;

namespace Millrace.Storage.Tests.ImageSources;

/// <summary>The additional behavior of stores that read from a cloud service.</summary>
public abstract class BucketStoreContract : SourceStoreContract
{
    /// <summary>The error code with which the service denies access to valid credentials.</summary>
    protected abstract string AccessDeniedCode { get; }

    [Theory]
    [InlineData(403, "The billing account for the owning project is disabled")]
    [InlineData(400, "Bucket is a requester pays bucket but no user project provided")]
    public async Task Open_WhenTheAccountIsUnusable_ThrowsRefused(int status, string message)
    {
        await using var service = await StubService.StartAsync(
            context => StubService.FailAsync(context, status, "AccountProblem", message));

        Assert.Equal(ObjectStoreFault.Refused, await GetFaultAsync(service.Endpoint));
    }

    [Fact]
    public async Task Open_ReportsTheHeadersOfTheObject()
    {
        await using var service = await StubService.StartAsync(context =>
        {
            var headers = context.Response.Headers;
            (headers.ETag, headers.CacheControl, headers.ContentEncoding) = ("\"0a-1\"", "private", "br");
            if (context.Request.Headers.IfNoneMatch.Count > 0) context.Response.StatusCode = 304;
            return Task.CompletedTask;
        });
        var store = Connect(service.Endpoint, Bucket);
        using var owner = store as IDisposable;

        await using var found = await store.OpenAsync($"{Bucket}/a.jpg", "", null, Cancel);
        await using var unchanged = await store.OpenAsync($"{Bucket}/a.jpg", "", found!.Version, Cancel);

        Assert.Equal(("br", store.Scheme == "gs://" ? null : "private"), (found.ContentEncoding, found.CacheControl));
        Assert.Equal(store.Scheme == "s3://" ? "private" : null, unchanged!.CacheControl);
    }

    [Theory]
    [InlineData("photos", "")]
    [InlineData("photos", "photos")]
    [InlineData("photos", "photos/")]
    [InlineData("photos", "/a.jpg")]
    [InlineData("photos", "others/a.jpg")]
    [InlineData("photos", "photos-private/a.jpg")]
    [InlineData("photos", "photo/a.jpg")]
    [InlineData("photos", "Photos/a.jpg")]
    [InlineData("photos*", "photos-private/a.jpg")]
    [InlineData("photos", "photos/../private/a.jpg")]
    [InlineData("*", "../a.jpg")]
    [InlineData("*", "photos?list/a.jpg")]
    public async Task Open_OutsideListedBuckets_ReturnsNullWithoutRequest(string listed, string path)
    {
        await using var service = await StubService.StartAsync(context => context.Response.WriteAsync("image"));

        Assert.Null(await OpenAsync(service.Endpoint, listed, path));
        Assert.Empty(service.Authorizations);
    }

    [Theory]
    [InlineData(503, "SlowDown")]
    [InlineData(500, "InternalError")]
    [InlineData(429, "TooManyRequests")]
    public async Task Open_WhenServiceFails_ThrowsUnavailableWithoutRetry(int status, string code)
    {
        await using var service = await StubService.StartAsync(context => StubService.FailAsync(context, status, code));

        Assert.Equal(ObjectStoreFault.Unavailable, await GetFaultAsync(service.Endpoint));
        Assert.Single(service.Authorizations);
    }

    [Fact]
    public async Task Open_WhenServiceIsUnreachable_ThrowsUnavailable()
    {
        // The port is reserved but not listening, so connections are refused.
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));

        Assert.Equal(ObjectStoreFault.Unavailable, await GetFaultAsync(new($"http://{socket.LocalEndPoint}")));
    }

    [Fact]
    public async Task Open_WhenAccessIsDenied_ReturnsNull()
    {
        await using var service = await StubService.StartAsync(
            context => StubService.FailAsync(context, 403, AccessDeniedCode));

        Assert.Null(await OpenAsync(service.Endpoint, "*", "photos/a.jpg"));
        Assert.Single(service.Authorizations);
    }

    [Fact]
    public async Task Open_WithWrongCredentials_ThrowsRefused()
    {
        var store = Connect(await GetEndpointAsync(), Bucket, isAuthorized: false);
        using var owner = store as IDisposable;

        var failure = await Assert.ThrowsAsync<ObjectStoreException>(
            () => store.OpenAsync($"{Bucket}/a.jpg", "", null, Cancel));

        Assert.Equal(ObjectStoreFault.Refused, failure.Fault);
    }

    [Fact]
    public async Task Read_WhenConnectionBreaks_ThrowsBroken()
    {
        var opened = new TaskCompletionSource();
        await using var service = await StubService.StartAsync(async context =>
        {
            context.Response.ContentLength = 100;
            context.Response.Headers.ETag = "\"0a-1\"";
            await context.Response.WriteAsync("partial");
            await opened.Task.WaitAsync(context.RequestAborted);
            context.Abort();
        });
        var store = Connect(service.Endpoint, Bucket);
        using var owner = store as IDisposable;
        await using var found = await store.OpenAsync($"{Bucket}/a.jpg", "", null, Cancel);
        opened.SetResult();

        var failure = await Assert.ThrowsAsync<ObjectStoreException>(() => ReadAsync(found));

        Assert.Equal(ObjectStoreFault.Broken, failure.Fault);
    }

    /// <summary>Returns the endpoint of the running service or emulator.</summary>
    protected abstract Task<Uri> GetEndpointAsync();

    /// <summary>Creates a store with explicit credentials, which are wrong unless it is authorized.</summary>
    protected abstract BucketSourceStore Connect(Uri endpoint, string bucket, bool isAuthorized = true);

    protected override async Task<ISourceStore> CreateStoreAsync() => Connect(await GetEndpointAsync(), Bucket);

    protected async Task<ObjectStoreFault> GetFaultAsync(Uri endpoint) =>
        (await Assert.ThrowsAsync<ObjectStoreException>(() => OpenAsync(endpoint, Bucket, $"{Bucket}/a.jpg"))).Fault;

    /// <summary>Returns the content of an image, or null if it is not found.</summary>
    protected async Task<string?> OpenAsync(Uri endpoint, string listed, string path)
    {
        var store = Connect(endpoint, listed);
        using var owner = store as IDisposable;
        await using var found = await store.OpenAsync(path, "", null, Cancel);
        return found is null ? null : await ReadAsync(found);
    }
}
