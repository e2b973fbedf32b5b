using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.RegularExpressions;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Commands.Tests.Doctor;

/// <summary>Tests the metric and the findings of <c>millrace doctor</c> for certificates that expire.</summary>
public sealed partial class CertificateExpiryTests : IDisposable
{
    private const string Password = "of the file";

    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Doctor_GradesEachCertificateFileInTheSettings()
    {
        using var archived = Create(days: 10);
        var pkcs12 = _folder.Write("default.pfx", archived.Export(X509ContentType.Pkcs12, Password));

        var (code, output, _) = await MillraceProcess.RunAsync(
            ["doctor"], null,
            ("Edge__Internal__Certificate", WritePem("valid", 31)),
            ("Edge__Internal__ClientAuthority", WritePem("expiring", 29)),
            ("Worker__Edges__CertificatePath", WritePem("expired-chain", 400, -1)),
            ("Worker__Edges__AuthorityPath", WritePem("replaced-authority", 400, -1)),
            ("Queue__Rabbit__CaFile", _folder.Write("text", "no certificate"u8.ToArray())),
            ("Kestrel__Certificates__Default__Path", pkcs12), ("Kestrel__Certificates__Default__Password", Password));

        var findings = Encoding.UTF8.GetString(output);
        Assert.Matches("ok +certificate: Edge:Internal:Certificate ", findings);
        Assert.Matches("POOR certificate: .*Edge:Internal:ClientAuthority expires", findings);
        Assert.Matches("BAD +certificate: .*Worker:Edges:CertificatePath expired", findings);
        Assert.Matches("ok +certificate: Worker:Edges:AuthorityPath ", findings);
        Assert.Matches("POOR certificate: Queue:Rabbit:CaFile cannot be read", findings);
        Assert.Matches("POOR certificate: .*Kestrel:Certificates:Default:Path expires", findings);
        Assert.Equal(1, code);
    }

    [Theory]
    [InlineData(10, "POOR member .*Edge:Internal:ClientAuthority expires")]
    [InlineData(40, "ok +member ")]
    public async Task RunningProcess_ReportsTheCertificateThatItLoaded(int days, string finding)
    {
        await using var server = MillraceProcess.Start(
            ServiceProcess.Arguments(_folder), ("Edge__Internal__ClientAuthority", WritePem("authority", days)));
        await server.WaitUntilReadyAsync();
        var address = server.Url;
        WritePem("authority", 400);
        using var client = new HttpClient();

        var page = await client.GetStringAsync(address + "/metrics", TestContext.Current.CancellationToken);
        var (_, output, _) = await MillraceProcess.RunAsync(["doctor", "--members", address], null);

        var seconds = double.Parse(Remaining().Match(page).Groups[1].Value, CultureInfo.InvariantCulture);
        Assert.InRange(TimeSpan.FromSeconds(seconds).TotalDays, days - 1, days);
        Assert.Matches(finding, Encoding.UTF8.GetString(output));
    }

    private string WritePem(string name, params int[] days)
    {
        var text = new StringBuilder();
        foreach (var remaining in days)
        {
            using var certificate = Create(remaining);
            text.AppendLine(certificate.ExportCertificatePem());
        }
        return _folder.Write(name + ".pem", Encoding.ASCII.GetBytes(text.ToString()));
    }

    private static X509Certificate2 Create(int days)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var now = TimeProvider.System.GetUtcNow();
        return new CertificateRequest("CN=test", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(now.AddYears(-1), now.AddDays(days));
    }

    [GeneratedRegex(@"millrace_certificate_remaining_seconds\{.*setting=""Edge:Internal:ClientAuthority"".*\} (\S+)")]
    private static partial Regex Remaining();
}
