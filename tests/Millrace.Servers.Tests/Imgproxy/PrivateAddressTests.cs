using ImageMagick;
using Millrace.Testing;
using Millrace.Urls.Signing;

namespace Millrace.Servers.Tests.Imgproxy;

/// <summary>
/// Runs the <c>imgproxy</c> command in its own network namespace, in which the hosts <c>minio</c> and <c>intranet</c>
/// have a private address.
/// </summary>
public sealed class PrivateAddressTests
{
    // Supabase Storage sends a presigned URL, percent-encoded as a whole.
    private const string Minio = "/public/height:20/width:20/resizing_type:fill/plain/"
        + "http%3A%2F%2Fminio%3A9000%2Fa.png%3FX-Amz-Expires%3D600";

    private const string Intranet = "/w:20/plain/http://intranet:9000/a.png";

    private const string Script = """
        ip link set lo up
        ip address add 10.77.0.1/32 dev lo
        echo '10.77.0.1 minio intranet' >hosts
        mount --bind hosts /etc/hosts
        python3 -m http.server --bind 10.77.0.1 9000 >/dev/null 2>&1 &
        origin=$!
        "$MILLRACE" imgproxy >&2 &
        trap "kill $origin $!; wait" EXIT
        for url in 10.77.0.1:9000/a.png 127.0.0.1:5001/health; do
          curl -sf --noproxy '*' --retry 100 --retry-delay 1 --retry-all-errors -o /dev/null "http://$url"
        done
        for path in $PATHS; do
          curl -s --noproxy '*' -H 'Authorization: Bearer open-sesame' -o body -w '%{http_code}' "127.0.0.1:5001$path"
          if grep -q IMGPROXY_ALLOWED_SOURCES body; then echo ' with remedies'; else echo; fi
        done
        """;

    [Theory]
    [InlineData("", "404 with remedies")]
    [InlineData("IMGPROXY_ALLOWED_SOURCES=http://minio:9000/", "200")]
    [InlineData("IMGPROXY_ALLOWED_SOURCES=*", "404 with remedies")]
    [InlineData("IMGPROXY_ALLOW_PRIVATE_SOURCE_ADDRESSES=true", "200")]
    [InlineData("IMGPROXY_SECRET=open-sesame", "200")]
    public async Task SupabaseWithMinio_NeedsThePermissionOfTheOperator(string environment, string outcome) =>
        Assert.Equal([outcome], await GetAsync(environment, Minio));

    // The signed request leaves an open connection and a cached result.
    [Fact]
    public async Task UnsignedUrl_ReachesOnlyNamedHosts_EvenAfterASignedOne()
    {
        var signed = "/" + UrlSignature.Sign(Intranet, new("test", "ab", "cd")) + Intranet;
        const string Environment = """
            IMGPROXY_KEY=ab
            IMGPROXY_SALT=cd
            IMGPROXY_URL_REPLACEMENTS=store://=http://minio:9000/
            Pictures__AllowUnsigned=true
            Pictures__Cache__Folder=cache
            Pictures__Cache__FreeBytesMin=0
            """;

        var outcomes = await GetAsync(
            Environment, signed, "/unsafe" + Intranet, "/unsafe/plain/http://10.77.0.1:9000/a.png",
            "/unsafe/plain/store://a.png");

        Assert.Equal(["200", "404 with remedies", "404 with remedies", "200"], outcomes);
    }

    private static async Task<string[]> GetAsync(string environment, params string[] paths)
    {
        using var folder = new TemporaryDirectory();
        folder.Write("a.png", Origin.CreateImage(MagickFormat.Png));
        var variables = ImgproxyProcess.Parse($"""
            MILLRACE={TestFiles.Executable}
            PATHS={string.Join(' ', paths)}
            IMGPROXY_BIND=127.0.0.1:5001
            IMGPROXY_WORKERS=1
            {environment}
            """).ToDictionary();
        variables["SCRIPT"] = Script;
        var output = await Shell.RunAsync(folder.Path, """unshare -rnm sh -ec "$SCRIPT" """, variables);
        return output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }
}
