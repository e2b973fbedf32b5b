using System.Collections.Concurrent;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Commands.Tests.Jobs;

/// <summary>Verifies when <c>millrace jobs submit</c> sends its API key to the target of a redirect.</summary>
public sealed class BatchRedirectTests
{
    private const string Id = "01a28b96-94b3-7c0b-af5a-02ed3344aac9";
    private static readonly byte[] Result = [1, 2, 3];

    [Theory]
    [InlineData(307, true, 2)]
    [InlineData(307, false, 0)]
    [InlineData(302, true, 0)]
    public async Task Watch_FollowsOnlyTheRedirectToTheJobsRegion(int status, bool isFromEdge, int followed)
    {
        using var folder = new TemporaryDirectory();
        folder.Write("in/a.jpg", TestFiles.Photo("p10-wine.jpg"));
        var keys = new ConcurrentQueue<string?>();
        await using var owner = await StubServer.StartAsync(context =>
        {
            keys.Enqueue(context.Request.Headers.Authorization);
            return RespondAsync(context);
        });
        await using var other = await StubServer.StartAsync(context =>
        {
            if (HttpMethods.IsPost(context.Request.Method)) return RespondAsync(context);
            context.Response.StatusCode = status;
            context.Response.Headers.Location = owner.Address + context.Request.Path;
            if (isFromEdge) context.Response.Headers["Millrace-Region"] = "us";
            return Task.CompletedTask;
        });

        var (exitCode, _, errors) = await MillraceProcess.RunAsync(
        [
            "jobs", "submit", folder["in"], "--output", folder["out"], "--server", other.Address, "--watch",
            "--transform", "width=9", "--key-file", folder.Write("key", "mr_key"u8.ToArray()),
        ]);

        Assert.True(exitCode == (followed > 0 ? 0 : 1), errors);
        Assert.Equal(Enumerable.Repeat("Bearer mr_key", followed), keys);
    }

    private static Task RespondAsync(HttpContext context) => context.Request.Path == $"/v1/jobs/{Id}/result/result"
        ? context.Response.Body.WriteAsync(Result).AsTask()
        : context.Response.WriteAsync($$"""
            {"id": "{{Id}}", "state": "succeeded", "results": [{"name": "result", "href": "/v1/jobs/{{Id}}/result",
             "type": "image/png", "sha256": "{{System.Convert.ToHexStringLower(SHA256.HashData(Result))}}"}]}
            """);
}
