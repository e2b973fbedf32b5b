using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using Millrace.Testing;
using Millrace.Testing.Servers;

namespace Millrace.Servers.Tests.Config;

/// <summary>
/// Tests settings validation, including suggestions for misspelled names, and the <c>millrace config</c> commands.
/// </summary>
public sealed partial class ConfigTests
{
    private static readonly (string, string)[] UnrelatedVariables =
    [
        ("SERVICE", "web"), ("STORAGE", "/data"), ("MILLRACE_SERVICE_HOST", "10.0.0.1"),
        ("MILLRACE_MANAGEMENT_PORT", "tcp://10.0.0.2:80"), ("MILLRACE_RABBIT_URL", "amqp://here"),
        ("MILLRACE_MANAGE", "1"),
        ("Logging__LogLevel__Default", "Warning"), ("OTEL_SERVICE_NAME", "mine"),
        ("ASPNETCORE_SHUTDOWNTIMEOUTSECONDS", "30"),
    ];

    [Theory]
    [InlineData("edge|--open|--brokers|amqp://127.0.0.1:1|--secret-file|SECRET")]
    [InlineData("worker|--brokers|amqp://127.0.0.1:1|--secret-file|SECRET")]
    [InlineData("webhooks|--open|--brokers|amqp://127.0.0.1:1")]
    [InlineData("manage|--database|DATA/management.db")]
    [InlineData("bill|status")]
    [InlineData("usage|export|--from|2026-11-01|--to|2026-11-02|--form|openmeter")]
    [InlineData("config|check")]
    [InlineData("config|show")]
    public async Task Command_WhenTheSettingsFileIsMissing_DoesNotStart(string arguments)
    {
        using var data = new TemporaryDirectory();
        var secret = data.Write("secret", "a-secret-of-the-whole-cluster-of-tests"u8.ToArray());
        var list = arguments.Replace("SECRET", secret, StringComparison.Ordinal)
            .Replace("DATA", data.Path, StringComparison.Ordinal).Split('|');

        var (exitCode, _, errors) = await MillraceProcess.RunAsync([.. list, "--settings", data["none.json"]]);

        Assert.True(exitCode == 2, $"exit code {exitCode}: {errors}");
        Assert.Contains($"'{data["none.json"]}' does not exist", errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("5e7", 0)]
    [InlineData("50000000.0", 0)]
    [InlineData("5.5", 2)]
    [InlineData("5e27", 2)]
    public async Task Check_WithAnotherSpellingOfAnInteger_AcceptsWholeNumbers(string number, int expected)
    {
        using var data = new TemporaryDirectory();
        var file = data.Write("a.json", Encoding.UTF8.GetBytes($$"""{ "Limits": { "PixelsMax": {{number}} } }"""));

        var (exitCode, _, errors) = await MillraceProcess.RunAsync(["config", "check", "--settings", file]);

        Assert.True(exitCode == expected, $"exit code {exitCode}: {errors}");
    }

    [Fact]
    public async Task Ledger_WithOnlyAnEndpoint_IsUsedInTheRegionOfTheEnvironment()
    {
        using var data = new TemporaryDirectory();
        using var ledger = new TcpListener(IPAddress.Loopback, 0);
        ledger.Start();

        await using var export = MillraceProcess.Start(
            [
                "usage", "export", "--from", "2026-11-01", "--to", "2026-11-02", "--form", "openmeter", "--settings",
                data.Write("a.json", "{}"u8.ToArray()),
            ],
            ("Ledger__Dynamo__Endpoint", $"http://{ledger.LocalEndpoint}"), ("AWS_REGION", "eu-west-3"),
            ("AWS_ACCESS_KEY_ID", "id"), ("AWS_SECRET_ACCESS_KEY", "key"));

        await Wait.UntilAsync(() => export.HasExited || ledger.Pending(), "the ledger is contacted");
        Assert.True(ledger.Pending(), export.Errors);
        using var connection = await ledger.AcceptTcpClientAsync(TestContext.Current.CancellationToken);
        var request = new byte[4096];
        var length = await connection.GetStream().ReadAsync(request, TestContext.Current.CancellationToken);
        Assert.Contains("/eu-west-3/dynamodb/", Encoding.ASCII.GetString(request, 0, length), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Serve_WithMisspelledSettings_ReportsAllWithSuggestions()
    {
        using var data = new TemporaryDirectory();
        var file = data.Write("millrace.json", """
            {"Limits": {"BytesMx": 5, "FramesMax": "many", "ScansMax": 0}, "Metring": {"Region": "eu"},
             "Webhooks": {"Endpoints": [{"Tenant": "a", "Name": "b", "Url": "https://example.org/", "Nme": "b",
                                         "Secrets": ["whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"]}]},
             "Edge:Health": {}}
            """u8.ToArray());

        var (exitCode, _, errors) = await MillraceProcess.RunAsync(
            ServiceProcess.Arguments(data), null,
            ("Edge__Dispach__QueueTimeout", "00:00:05"), ("MILLRACE_RABIT_USER", "me"));

        Assert.Equal(2, exitCode);
        string[] lines =
        [
            $"Limits:BytesMx is not a known setting ({file}). Did you mean 'Limits:BytesMax'?",
            $"Metring:Region is not a known setting ({file}). Did you mean 'Metering:Region'?",
            $"Webhooks:Endpoints:0:Nme is not a known setting ({file}). Did you mean 'Webhooks:Endpoints:0:Name'?",
            "Edge:Dispach:QueueTimeout is not a known setting (the environment variable Edge__Dispach__QueueTimeout). "
            + "Did you mean 'Edge:Dispatch:QueueTimeout'?",
            "The environment variable MILLRACE_RABIT_USER is not recognized. Did you mean 'MILLRACE_RABBIT_USER'?",
            $"Limits:FramesMax: 'many' is not an integer in the supported range ({file}).",
            $"Limits:ScansMax must be between 1 and 10000, not '0' ({file}).",
        ];
        Assert.Equal(
            lines.Select(line => "millrace: " + line).Order(StringComparer.Ordinal),
            errors.Split('\n', StringSplitOptions.RemoveEmptyEntries).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Check_WithFrameworkAndUnrelatedSettings_ReportsNoErrors()
    {
        using var data = new TemporaryDirectory();
        var file = data.Write("settings.json", """
            {"$schema": "x", "Kestrel": {"Certificates": {"Default": {"Path": "a.pem"}}}, "AllowedHosts": "*",
             "Logging": {"LogLevel": {"Millrace.Tickets": "Debug"}}, "OTEL_SERVICE_NAME": "mine",
             "_comment": "ours", "Limits": {"//": "ours"}, "Metrics": {"EnabledMetrics": {"x": true}},
             "Storage": {"S3": {}}, "Queue": {"Rabbit": {"Nodes": []}}, "Worker:Pool:Kernels": 2}
            """u8.ToArray());

        var (exitCode, output, errors) = await MillraceProcess.RunAsync(
            ["config", "check", "--settings", file], null, UnrelatedVariables);

        Assert.True(exitCode == 0, errors);
        Assert.Contains("all are valid", Encoding.UTF8.GetString(output), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("00:00:90")]
    [InlineData("99999999.00:00:00")]
    public async Task Check_WithAnInvalidDuration_ReportsIt(string time)
    {
        using var data = new TemporaryDirectory();
        var file = data.Write(
            ".settings.json", Encoding.UTF8.GetBytes($$"""{"Edge:Serving:DrainDelay": "{{time}}"}"""));

        var (exitCode, _, errors) = await MillraceProcess.RunAsync(["config", "check", "--settings", file]);

        Assert.Equal(2, exitCode);
        Assert.Equal(
            $"millrace: Edge:Serving:DrainDelay: '{time}' is not a duration such as 30s, 24h or 00:00:30 ({file}).\n",
            errors);
    }

    [Fact]
    public async Task Manage_WhenAnotherRolesSettingIsInvalid_StartsWithAWarning()
    {
        using var data = new TemporaryDirectory();
        var file = data.Write("settings.json", """
            {"Worker": {"Pool": {"Kernels": 0}}, "Webhooks": {"Sender": {"TenantConcurrency": "many"}}}
            """u8.ToArray());

        await using var manage = MillraceProcess.Start(
            ["manage", "--urls", "http://127.0.0.1:0", "--database", data["m.db"], "--settings", file]);
        await manage.WaitUntilReadyAsync();
        var (exitCode, _, errors) = await MillraceProcess.RunAsync(["config", "check", "--settings", file]);

        Assert.False(manage.HasExited, manage.Errors);
        Assert.Contains("Worker:Pool:Kernels must be between", manage.Errors, StringComparison.Ordinal);
        Assert.Equal(2, exitCode);
        Assert.Contains(
            "Webhooks:Sender:TenantConcurrency: 'many' is not an integer", errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Show_WithFileAndEnvironment_ShowsEffectiveValuesAndMasksSecrets()
    {
        using var data = new TemporaryDirectory();
        var file = data.Write("settings.json", """
            {"Worker": {"Pool": {"Kernels": 2, "Spares": 1}},
             "Management": {"Store": {"Postgres": "Host=here;Password=hunter2;Database=x"}},
             "Webhooks": {"Endpoints": [{"Secrets": ["whsec_hunter2"], "Url": "https://me:hunter2@x/?key=hunter2"}]},
             "Pictures": {"Sources": {"Origins": [
               {"Prefix": "https://x/", "UserName": "hunter2", "Password": "hunter2", "Headers": ["X-Key: hunter2"]},
               {"Prefix": "https://y/", "Token": "hunter2"}]}},
             "OTEL_EXPORTER_OTLP_HEADERS": "authorization=hunter2"}
            """u8.ToArray());

        var (exitCode, output, errors) = await MillraceProcess.RunAsync(
            ["config", "show", "--settings", file], null, ("Worker__Pool__Kernels", "3"));

        var lines = Encoding.UTF8.GetString(output).Split('\n');
        Assert.True(exitCode == 0, errors);
        Assert.Contains("Worker:Pool:Kernels = 3 (the environment variable Worker__Pool__Kernels)", lines);
        Assert.Contains($"Worker:Pool:Spares = 1 ({file})", lines);
        Assert.Contains("Edge:Dispatch:QueueTimeout = 00:00:10 (default)", lines);
        Assert.Contains($"Management:Store:Postgres = Host=here;Password=***;Database=x ({file})", lines);
        Assert.DoesNotContain(lines, line => line.Contains("hunter2", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Show_ListsTheSameSettingsAsTheDocumentation()
    {
        var (_, output, _) = await MillraceProcess.RunAsync(["config", "show"]);
        var known = Encoding.UTF8.GetString(output).Split('\n').Select(line => line.Split(' ')[0]).ToHashSet();

        var documented = Documents.TableRows("reference/settings.md")
            .Concat(Documents.TableRows("reference/advanced-settings.md"))
            .Select(row => row.Split('`')[1]).Where(IsSingle).ToList();

        Assert.True(documented.Count > 150, $"Only {documented.Count} settings were found in the reference.");
        Assert.Empty(documented.Except(known));
        Assert.Empty(known.Where(key => key.Length > 0)
            .Select(key => key.Replace("Archive:Store:", "Storage:", StringComparison.Ordinal))
            .Select(key => key.Replace("Storage:Originals:S3:", "Storage:S3:", StringComparison.Ordinal))
            .Except(documented));
    }

    // List settings are shown only if the list has elements.
    private static bool IsSingle(string setting) => !List().IsMatch(setting);

    [GeneratedRegex(":[0-9]+(:|$)")]
    private static partial Regex List();
}
