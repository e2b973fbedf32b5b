using System.Runtime.Versioning;
using Millrace.Testing;

namespace Millrace.Commands.Tests.Init;

/// <summary>Converts a directory of release 0.7, whose hosts have the packaged sample settings.</summary>
[SupportedOSPlatform("linux")]
public sealed class InitConversionTests : IDisposable
{
    private static readonly string Directory07 = $$"""
        mkdir -p region/secrets; cd region; packaging='{{TestFiles.Root}}/packaging'
        printf '%s\n' region=eu-1 edge=edge-1,edge-2 worker=worker-1 webhooks=manage-1 bill=manage-1 manage=manage-1 \
          queue=queue-1,queue-2,queue-3 database=database-1 store=https://s3.example.com/millrace \
          ledger=https://dynamodb.us-east-1.amazonaws.com >hosts
        echo "edge='edge-1 edge-2'" >region.env
        for name in region.secret feed.secret rabbit.password postgres.password seal; do
          echo "the-$name-of-the-region" >secrets/$name
        done
        add() { mkdir -p $2/millrace; cp "$packaging/etc/$1".* $2/millrace/; sed -i s/edge-1/$2/ $2/millrace/$1.conf; }
        add edge edge-1; add edge edge-2; add worker worker-1
        add webhooks manage-1; add bill manage-1; add manage manage-1
        cp secrets/rabbit.password edge-1/millrace/
        mkdir -p queue-1/rabbitmq/conf.d; cp "$packaging/region/rabbitmq.conf" queue-1/rabbitmq/conf.d/20-millrace.conf
        """;

    private const string SeparateFeed = """
        option='--feed-secret-file /etc/millrace/feed.secret'
        sed -i "s|/region.secret|& $option|" edge-*/millrace/edge.conf
        sed -i "s|--secret-file /etc/millrace/region.secret|$option|" manage-1/millrace/webhooks.conf
        sed -i 's|/region.secret|/feed.secret|' manage-1/millrace/manage.conf
        """;

    private readonly AdminMachine _admin = new();

    public void Dispose() => _admin.Dispose();

    [Fact]
    public async Task Init_WithoutTheOption_ChangesNothing()
    {
        await _admin.ExpectAsync($"{Directory07}\n{SeparateFeed}");
        var files = _admin.Folder.Files;

        var (exitCode, errors) = await _admin.RunAsync("millrace init region --hosts edge=edge-3");

        Assert.Equal(2, exitCode);
        Assert.Contains("--convert", errors, StringComparison.Ordinal);
        Assert.Equal(files, _admin.Folder.Files);
    }

    // This also keeps the generated settings equal to the packaged ones, which the drills use.
    [Theory]
    [InlineData(SeparateFeed, "the-feed.secret-of-the-region\n")]
    [InlineData("rm secrets/feed.secret", "the-region.secret-of-the-region\n")]
    public async Task Convert_WithoutEdits_NeedsNoOwnSettings(string preparation, string feedSecret)
    {
        await _admin.ExpectAsync($"{Directory07}\n{preparation}\nmillrace init region --convert");

        Assert.Empty(Directory.GetFiles(_admin.Folder["region/settings"]));
        Assert.False(File.Exists(_admin.Folder["region/hosts"]));
        Assert.Equal(["edge-1", "edge-2"], FindHosts("edge", "amqp://queue-3:5672"));
        Assert.Equal(feedSecret, _admin.Read("region/manage-1/millrace/feed.secret"));
    }

    [Fact]
    public async Task Convert_CarriesEditsOverToNewHostsAndToTls()
    {
        var output = await _admin.ExpectAsync($$"""
            {{Directory07}}
            {{SeparateFeed}}
            sed -i 's|, "SharedKeep": "7.00:00:00"||' edge-*/millrace/edge.json
            sed -i 's|^{|{ "Proxies": { "Trusted": ["10.0.0.1"] },|' edge-*/millrace/edge.json
            echo Telemetry__RequestDetails=All >>edge-2/millrace/edge.conf
            sed -i 's|--log json|& --kernels 4|' worker-1/millrace/worker.conf
            sed -i 's|Host=database-1|&;Port=6432|' manage-1/millrace/manage.conf
            millrace init region --convert
            millrace init region --hosts 'edge=edge-3 plain=none'
            """);

        var added = _admin.ReadJson("region/edge-3/millrace/edge.json");
        Assert.Equal("10.0.0.1", (string?)added["Proxies"]!["Trusted"]![0]);
        Assert.Null(added["Pictures"]!["Cache"]!["SharedKeep"]);
        Assert.Equal(["edge-2"], FindHosts("edge", "Telemetry__RequestDetails=All"));
        Assert.Equal(["edge-1", "edge-2", "edge-3"], FindHosts("edge", "amqps://queue-1"));
        Assert.Equal(["worker-1"], FindHosts("worker", "--kernels 4"));
        Assert.Equal(["manage-1"], FindHosts("manage", "Port=6432"));
        Assert.Contains("settings/manage.conf sets --database", output, StringComparison.Ordinal);
        Assert.Contains("Turn TLS on", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Convert_NamesAndKeepsTheEditsThatItCannotCarryOver()
    {
        var (exitCode, errors) = await _admin.RunAsync($"""
            {Directory07}
            {SeparateFeed}
            sed -i 's| --log json||' worker-1/millrace/worker.conf
            echo 'heartbeat = 30' >>queue-1/rabbitmq/conf.d/20-millrace.conf
            echo another-password >edge-1/millrace/rabbit.password
            echo 'echo mine' >steps.sh
            echo "edge='edge-1'" >>region.env
            sed -i 's|--urls http:|--urls https:|' manage-1/millrace/manage.conf
            millrace init region --convert
            """);

        Assert.Equal(1, exitCode);
        string[] named =
        [
            "worker.conf had no --log", "20-millrace.conf", "edge-1/millrace/rabbit.password", "steps.sh", "region.env",
            "manage.conf keeps its own TLS",
        ];
        Assert.Equal(named.Length, errors.Split('\n', StringSplitOptions.RemoveEmptyEntries).Length);
        Assert.All(named, name => Assert.Contains(name, errors, StringComparison.Ordinal));
        Assert.Equal("another-password\n", _admin.Read("region/before-conversion/edge-1/millrace/rabbit.password"));
    }

    private IEnumerable<string> FindHosts(string role, string text) => _admin.Folder.Files
        .Select(path => path.Split('/'))
        .Where(path => path is ["region", _, "millrace", var name] && name == $"{role}.conf")
        .Where(path => _admin.Read(string.Join('/', path)).Contains(text, StringComparison.Ordinal))
        .Select(path => path[1]);
}
