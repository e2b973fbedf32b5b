using System.Collections.Concurrent;
using System.Net;
using System.Text;
using Microsoft.AspNetCore.Http;
using Millrace.Engines;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Pages;

/// <summary>Runs the executable with web identity credentials (IRSA) against a mock of STS and S3.</summary>
public sealed class WebIdentityTests : IAsyncLifetime
{
    private const string Token = "pod-token";

    // The SDK verifies an ETag as an MD5 hash unless it has the form of a multipart upload.
    private const string ETag = "\"0a-1\"";
    private const string Credentials = """
        <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
        <AccessKeyId>TEMPORARY</AccessKeyId><SecretAccessKey>secret</SecretAccessKey>
        <SessionToken>session</SessionToken><Expiration>2999-01-01T00:00:00Z</Expiration>
        </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
        """;

    private readonly TemporaryDirectory _folder = new();
    private readonly ConcurrentQueue<int> _objectStatuses = new();
    private StubServer _aws = null!;

    public async ValueTask InitializeAsync() => _aws = await StubServer.StartAsync(
        context => HttpMethods.IsPost(context.Request.Method) ? AssumeRoleAsync(context) : GetObjectAsync(context));

    public async ValueTask DisposeAsync()
    {
        await _aws.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task Get_Twice_AssumesTheRoleAndDownloadsOnce()
    {
        await using var service = await ServiceProcess.LaunchAsync("{}", CreateEnvironment(Token));

        Assert.Equal(HttpStatusCode.OK, await GetImageAsync(service));
        Assert.Equal(HttpStatusCode.OK, await GetImageAsync(service));

        Assert.Single(_objectStatuses, status => status == StatusCodes.Status200OK);
        var loaded = await File.ReadAllTextAsync($"/proc/{service.Process.Id}/maps", Cancel);
        Assert.Contains("/AWSSDK.SecurityToken.dll", loaded, StringComparison.Ordinal);
        Assert.DoesNotMatch(@"/(Azure|Google)\.[\w.]+\.dll", loaded);
    }

    [Fact]
    public async Task Get_WithRejectedToken_ReturnsBadGateway()
    {
        await using var service = await ServiceProcess.LaunchAsync("{}", CreateEnvironment("wrong"));

        Assert.Equal(HttpStatusCode.BadGateway, await GetImageAsync(service));
    }

    [Theory]
    [InlineData(Token, "ok   sources:")]
    [InlineData("wrong", "BAD  sources:")]
    public async Task Doctor_ReportsWhetherTheCredentialsWork(string token, string expected)
    {
        var (_, output, _) = await MillraceProcess.RunAsync(["doctor"], null, CreateEnvironment(token));

        Assert.Contains(expected, Encoding.UTF8.GetString(output), StringComparison.Ordinal);
    }

    private static async Task<HttpStatusCode> GetImageAsync(Service service)
    {
        using var response = await service.Client.GetAsync(
            new Uri("/unsafe/w:20/plain/s3://photos/a.jpg@png", UriKind.Relative), Cancel);
        return response.StatusCode;
    }

    private static async Task AssumeRoleAsync(HttpContext context)
    {
        var isValid = (await context.Request.ReadFormAsync())["WebIdentityToken"] == Token;
        context.Response.StatusCode = isValid ? StatusCodes.Status200OK : StatusCodes.Status403Forbidden;
        await context.Response.WriteAsync(
            isValid ? Credentials : "<ErrorResponse><Error><Code>AccessDenied</Code></Error></ErrorResponse>");
    }

    private async Task GetObjectAsync(HttpContext context)
    {
        var (headers, response) = (context.Request.Headers, context.Response);
        var isSigned = headers.Authorization.ToString().Split('/') is
            ["AWS4-HMAC-SHA256 Credential=TEMPORARY", _, "eu-west-3", ..];
        response.StatusCode = !isSigned ? StatusCodes.Status401Unauthorized
            : headers.IfNoneMatch == ETag ? StatusCodes.Status304NotModified
            : StatusCodes.Status200OK;
        _objectStatuses.Enqueue(response.StatusCode);
        if (response.StatusCode != StatusCodes.Status200OK) return;
        var image = await File.ReadAllBytesAsync(TestFiles.PhotoPath("p07-seeding.jpg"));
        (response.Headers.ETag, response.ContentLength) = (ETag, image.Length);
        await response.Body.WriteAsync(image);
    }

    private (string Name, string Value)[] CreateEnvironment(string token)
    {
        var (endpoint, tokenFile) = (_aws.Address, Path.Combine(_folder.Path, "token"));
        File.WriteAllText(tokenFile, token);
        return
        [
            ("Pictures__Sources__S3__Buckets__0", "photos"), ("Pictures__Sources__S3__Endpoint", endpoint),
            ("AWS_ENDPOINT_URL_STS", endpoint), ("AWS_REGION", "eu-west-3"), ("AWS_EC2_METADATA_DISABLED", "true"),
            ("AWS_ROLE_ARN", "arn:aws:iam::123456789012:role/millrace"), ("AWS_WEB_IDENTITY_TOKEN_FILE", tokenFile),
            ("AWS_ACCESS_KEY_ID", ""), ("AWS_SECRET_ACCESS_KEY", ""),

            // If the SDK ignored an endpoint above, its request would still not leave this machine.
            ("https_proxy", endpoint), ("no_proxy", "127.0.0.1"),
        ];
    }
}
