using System.Runtime.Versioning;
using System.Text;
using Millrace.Testing;

namespace Millrace.Commands.Tests.Init;

/// <summary>Verifies that <c>millrace init region</c> writes valid files, and rejects invalid host lists.</summary>
[SupportedOSPlatform("linux")]
public sealed class InitRegionTests
{
    private const string Small = "edge=a worker=a webhooks=a bill=a queue=a manage=a database=a region=eu-2 "
        + "store=https://s3.eu-west-1.amazonaws.com/pictures ledger=https://ledger:8000/usage-ap";

    private static readonly string[] Roles = ["edge", "worker", "webhooks", "bill", "manage"];

    private static readonly (string, string)[] Keys =
        [("AWS_ACCESS_KEY_ID", "an-id"), ("AWS_SECRET_ACCESS_KEY", "a+key/=")];

    [Theory]
    [InlineData(Small)]
    [InlineData("edge=a worker=a queue=a manage=a database=a store=none")]
    public async Task Init_WritesValidSettings(string hosts)
    {
        using var folder = new TemporaryDirectory();

        var (exitCode, said) = await RunAsync(folder, hosts);

        Assert.True(exitCode == 0, said);
        var written = Roles.Select(role => folder[$"region/a/millrace/{role}.json"]).Where(File.Exists).ToList();
        Assert.Equal(hosts == Small ? 5 : 3, written.Count);
        foreach (var file in written) await CheckAsync(file);
        var edge = await ReadAsync(folder, "a/millrace/edge.json");
        Assert.Contains("\"Folder\": \"/var/lib/millrace-edge/pictures", edge, StringComparison.Ordinal);
        Assert.Equal(hosts == Small, edge.Contains("\"SharedKeep\"", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Init_WritesTheRegionsHostNamesAndSecrets()
    {
        using var folder = new TemporaryDirectory();

        await RunAsync(folder, Small);

        var edge = await ReadAsync(folder, "a/millrace/edge.conf");
        Assert.Contains("--advertise https://a:9000", edge, StringComparison.Ordinal);
        Assert.Contains("--brokers amqps://a:5671 ", edge, StringComparison.Ordinal);
        Assert.Contains("\nAWS_SECRET_ACCESS_KEY=a+key/=\n", edge, StringComparison.Ordinal);
        var manage = await ReadAsync(folder, "a/millrace/manage.conf");
        Assert.Contains("--database Host=a;Database=millrace", manage, StringComparison.Ordinal);
        var settings = string.Concat((await ReadAsync(folder, "a/millrace/edge.json")).Split(' ', '\n'));
        Assert.Contains(
            """{"Endpoint":"https://s3.eu-west-1.amazonaws.com","Bucket":"pictures","Region":"eu-west-1"}""",
            settings, StringComparison.Ordinal);
        Assert.Contains("\"Table\":\"usage-ap\"", settings, StringComparison.Ordinal);
        Assert.Equal(
            await ReadAsync(folder, "secrets/region.secret"), await ReadAsync(folder, "a/millrace/region.secret"));
        Assert.Equal(
            UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead,
            File.GetUnixFileMode(folder["region/a/millrace/region.secret"]));
    }

    [Theory]
    [InlineData("edge=a worker=a manage=a database=a store=none", "queue is missing. Specify the RabbitMQ hosts")]
    [InlineData("edge=a worker=a queue=a,b manage=a database=a store=none", "queue has 2 hosts")]
    [InlineData("edge=a worker=a queue=10.0.0.1 manage=a database=a store=none", "'10.0.0.1' is an IP address")]
    [InlineData("edge=a worker=a queue=q.a,q.b,r manage=a database=a store=none", "before the first dot")]
    [InlineData("edge=192.0.2.300 worker=a queue=a manage=a database=a store=none", "not a valid host name")]
    [InlineData("edge=a:80 worker=a queue=a manage=a database=a store=none", "edge: 'a:80' is not a valid host name")]
    [InlineData("edge=localhost worker=a queue=a manage=a database=a store=none", "'localhost' is a loopback host")]
    [InlineData("edge=a wroker=a queue=a manage=a database=a store=none", "Did you mean 'worker'?")]
    [InlineData("edge=a worker=a queue=a manage=a database=secrets store=none", "needs the name 'secrets'")]
    [InlineData("edge=a worker=a queue=a manage=a database=a store=none plain=yes", "none, store or all")]
    [InlineData("edge=a worker=a queue=a manage=a database=a", "store is missing")]
    [InlineData("edge=a worker=a queue=a manage=a database=a store=https://s3", "is not a valid bucket URL")]
    [InlineData("edge=a worker=a queue=a manage=a database=a store=none bill=a", "require a store")]
    [InlineData("edge=a, worker", "'worker' is not in the format ROLE=HOSTS")]
    [InlineData("nowhere.txt", "'nowhere.txt' is neither an existing file")]
    public async Task Init_WithAnInvalidHostList_ReportsTheErrorAndWritesNothing(string hosts, string said)
    {
        using var folder = new TemporaryDirectory();

        var (exitCode, all) = await RunAsync(folder, hosts);

        Assert.Equal(2, exitCode);
        Assert.Contains(said, all, StringComparison.Ordinal);
        Assert.Empty(folder.Files);
    }

    [Fact]
    public async Task PackagedExampleSettings_AreValid()
    {
        var examples = Directory.GetFiles(Path.Combine(TestFiles.Root, "packaging/etc"), "*.json");

        Assert.Equal(6, examples.Length);
        foreach (var file in examples) await CheckAsync(file);
    }

    private static async Task CheckAsync(string file)
    {
        var (exitCode, _, errors) = await MillraceProcess.RunAsync(["config", "check", "--settings", file]);
        Assert.True(exitCode == 0, $"{file}: {errors}");
    }

    private static Task<string> ReadAsync(TemporaryDirectory folder, string name) =>
        File.ReadAllTextAsync(folder["region/" + name], TestContext.Current.CancellationToken);

    private static async Task<(int ExitCode, string Said)> RunAsync(TemporaryDirectory folder, string hosts)
    {
        var (exitCode, output, errors) = await MillraceProcess.RunAsync(
            ["init", "region", "--hosts", hosts, "--out", folder["region"]], null, Keys);
        return (exitCode, Encoding.UTF8.GetString(output) + errors);
    }
}
