using System.Text.RegularExpressions;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Hosts;

public sealed class CertificateChainTests
{
    [Fact]
    public async Task Management_SendsItsIntermediateAuthority_AndKeepsItsDatabasePrivate()
    {
        using var authority = new TestAuthority();
        using var data = new TemporaryDirectory();
        var chain = authority.WriteChain("manage");
        var secret = data.Write("secret", "a-secret-of-all-edges"u8.ToArray());
        await using var server = MillraceProcess.Start(
            ["manage", "--urls", "https://127.0.0.1:0", "--database", data["management.db"], "--secret-file", secret],
            ("Kestrel__Certificates__Default__Path", chain), ("Kestrel__Certificates__Default__KeyPath", chain));
        await server.WaitUntilReadyAsync();
        using var handler = new SocketsHttpHandler();
        handler.SslOptions.CertificateChainPolicy = authority.CreatePolicy();
        using var client = new HttpClient(handler);

        var url = Regex.Match(server.OutputText, @"https://127\.0\.0\.1:\d+").Value;
        using var response = await client.GetAsync(url + "/health/live", Cancel);

        Assert.Equal(200, (int)response.StatusCode);
        var mode = await Shell.RunAsync(data.Path, "stat -c %a management.db", new Dictionary<string, string>());
        Assert.Equal("600\n", mode);
    }
}
