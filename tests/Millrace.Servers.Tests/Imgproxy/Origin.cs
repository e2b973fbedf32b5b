using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ImageMagick;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Millrace.Engines;

namespace Millrace.Servers.Tests.Imgproxy;

/// <summary>
/// A loopback server that plays a website, S3, Azure, Google Cloud Storage and STS. Every path is a 60 × 40 PNG, except
/// that <c>/missing</c> is not found and <c>/redirect/N</c> redirects N times.
/// </summary>
internal sealed class Origin : StubServer
{
    private const string AssumedRole = """
        <AssumeRoleResponse><AssumeRoleResult><Credentials>
        <AccessKeyId>ASSUMED</AccessKeyId><SecretAccessKey>secret</SecretAccessKey>
        <SessionToken>session</SessionToken><Expiration>2999-01-01T00:00:00Z</Expiration>
        </Credentials></AssumeRoleResult></AssumeRoleResponse>
        """;


    private Origin(bool usesTls)
        : base(configure: usesTls ? listener => listener.UseHttps(CreateCertificate()) : null) =>
        App.Run(context => Handlers.GetValueOrDefault(context.Request.Path.Value!, RespondAsync)(context));

    /// <summary>Each request as its path, its User-Agent and Authorization headers and its body.</summary>
    public ConcurrentQueue<string> Requests { get; } = new();

    /// <summary>The paths that have their own response.</summary>
    public ConcurrentDictionary<string, RequestDelegate> Handlers { get; } = new();

    /// <param name="usesTls">Whether to use HTTPS, with a self-signed certificate.</param>
    public static Task<Origin> StartAsync(bool usesTls = false) => ListenAsync(new Origin(usesTls));

    /// <summary>Creates a 60 × 40 image of one color.</summary>
    public static byte[] CreateImage(MagickFormat format, string color = "#c83")
    {
        using var image = new MagickImage(new MagickColor(color), 60, 40);
        image.ColorType = image.IsOpaque ? ColorType.TrueColor : ColorType.TrueColorAlpha;
        return image.ToByteArray(format);
    }

    private static X509Certificate2 CreateCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return new CertificateRequest("CN=origin", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(1));
    }

    private async Task RespondAsync(HttpContext context)
    {
        var (request, response) = (context.Request, context.Response);
        using var reader = new StreamReader(request.Body);
        var body = await reader.ReadToEndAsync();
        Requests.Enqueue($"{request.Path} {request.Headers.UserAgent} {request.Headers.Authorization} {body}");
        switch (request.Path.Value!.Split('/'))
        {
            case [_, ""]:
                await response.WriteAsync(AssumedRole);
                break;
            case [_, "token"]:
                await response.WriteAsync("""{ "access_token": "granted", "expires_in": 3600 }""");
                break;
            case [_, "missing"]:
                response.StatusCode = StatusCodes.Status404NotFound;
                break;
            case [_, "redirect", [> '0' and var count]]:
                response.Redirect($"/redirect/{(char)(count - 1)}");
                break;
            default:
                var image = CreateImage(MagickFormat.Png);
                (response.Headers.ETag, response.ContentLength) = ("\"0a-1\"", image.Length);
                await response.Body.WriteAsync(image);
                break;
        }
    }
}
