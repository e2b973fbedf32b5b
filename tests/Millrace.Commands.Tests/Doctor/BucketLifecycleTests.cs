using System.Text;
using Microsoft.AspNetCore.Http;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.Commands.Tests.Doctor;

/// <summary>Runs <c>millrace doctor</c> and a role against a stand-in for a bucket that has lifecycle rules.</summary>
public sealed class BucketLifecycleTests
{
    private const string Expiration = "<Status>Enabled</Status><Expiration><Days>30</Days></Expiration>";
    private const string VersionExpiration = "<Status>Enabled</Status>"
        + "<NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration>";

    private static readonly Dictionary<string, string> Destructive = new()
    {
        ["empty-filter"] = "<Filter/>" + Expiration,
        ["no-filter"] = Expiration,
        ["old-form"] = "<Prefix>mill</Prefix>" + Expiration,
        ["usage"] = "<Filter><Prefix>millrace/usage/raw/</Prefix></Filter>" + Expiration,
        ["large"] = "<Filter><And><Prefix>millrace/originals/</Prefix>"
            + "<ObjectSizeGreaterThan>9</ObjectSizeGreaterThan></And></Filter>" + Expiration,
        ["date"] = "<Filter/><Status>Enabled</Status><Expiration><Date>2040-01-01T00:00:00Z</Date></Expiration>",
        ["glacier"] = "<Filter/>" + FormatTransition("GLACIER"),
        ["deep"] = "<Filter><Prefix>millrace/originals/</Prefix></Filter>" + FormatTransition("DEEP_ARCHIVE"),
    };

    private static readonly Dictionary<string, string> Harmless = new()
    {
        ["instant"] = "<Filter/>" + FormatTransition("GLACIER_IR"),
        ["archive"] = "<Filter><Prefix>millrace/archive/</Prefix></Filter>" + FormatTransition("DEEP_ARCHIVE"),
        ["jobs"] = "<Filter><Prefix>millrace/jobs/</Prefix></Filter>" + Expiration,
        ["other-old-form"] = "<Prefix>logs/</Prefix>" + Expiration,
        ["other-large"] = "<Filter><And><Prefix>usage/</Prefix>"
            + "<ObjectSizeGreaterThan>9</ObjectSizeGreaterThan></And></Filter>" + Expiration,
        ["tagged"] = "<Filter><Tag><Key>temporary</Key><Value>yes</Value></Tag></Filter>" + Expiration,
        ["disabled"] = "<Filter/><Status>Disabled</Status><Expiration><Days>30</Days></Expiration>",
        ["versions"] = "<Filter/>" + VersionExpiration
            + "<Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration>",
    };

    private static readonly Dictionary<string, string> KeepingVersions = new()
    {
        ["other"] = "<Filter><Prefix>logs/</Prefix></Filter>" + VersionExpiration,
        ["other-old-form"] = "<Prefix>logs/</Prefix>" + VersionExpiration,
        ["part"] = "<Filter><Prefix>millrace/originals/</Prefix></Filter>" + VersionExpiration,
        ["tagged"] = "<Filter><Tag><Key>temporary</Key><Value>yes</Value></Tag></Filter>" + VersionExpiration,
        ["small"] = "<Filter><ObjectSizeLessThan>9</ObjectSizeLessThan></Filter>" + VersionExpiration,
        ["large"] = "<Filter><And><Prefix>millrace/</Prefix>"
            + "<ObjectSizeGreaterThan>9</ObjectSizeGreaterThan></And></Filter>" + VersionExpiration,
        ["newer"] = "<Filter/><Status>Enabled</Status><NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays>"
            + "<NewerNoncurrentVersions>1</NewerNoncurrentVersions></NoncurrentVersionExpiration>",
        ["disabled"] = "<Filter/>" + VersionExpiration.Replace("Enabled", "Disabled", StringComparison.Ordinal),
        ["current"] = "<Filter/>" + FormatTransition("GLACIER_IR"),
    };

    [Fact]
    public async Task Doctor_FailsForEachRuleThatDeletesOrArchivesOriginalsOrUsage_AndForNoOther()
    {
        await using var bucket = await StartBucketAsync(200, Format(Destructive.Concat(Harmless)));

        var (code, lines) = await RunDoctorAsync(bucket);

        Assert.Equal(1, code);
        Assert.All(lines, line => Assert.StartsWith("BAD  bucket of originals: ", line, StringComparison.Ordinal));
        Assert.Equal(Destructive.Keys, lines.Select(line => line.Split('\'')[1]));
        Assert.Contains("DEEP_ARCHIVE", lines[^1], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(404, "NoSuchLifecycleConfiguration", 0)]
    [InlineData(501, "NotImplemented", 0)]
    [InlineData(403, "AccessDenied", 1)]
    public async Task Doctor_WithoutRules_WarnsOnlyIfTheyAreUnreadable(int status, string error, int warnings)
    {
        await using var bucket = await StartBucketAsync(status, $"<Error><Code>{error}</Code></Error>");

        var (_, lines) = await RunDoctorAsync(bucket);

        Assert.Equal(warnings, lines.Length);
        Assert.All(lines, line => Assert.Matches("^POOR .*s3:GetLifecycleConfiguration", line));
    }

    [Theory]
    [InlineData("Enabled")]
    [InlineData("Suspended")]
    public async Task Doctor_WithVersioning_FailsUnlessARuleExpiresAllOldVersions(string versioning)
    {
        var complete = KeyValuePair.Create("all", "<Filter><Prefix>mill</Prefix></Filter>" + VersionExpiration);
        await using var keeping = await StartBucketAsync(200, Format(KeepingVersions), versioning);
        await using var expiring = await StartBucketAsync(200, Format(KeepingVersions.Append(complete)), versioning);

        Assert.Matches("^BAD .*NoncurrentVersionExpiration", Assert.Single((await RunDoctorAsync(keeping)).Lines));
        Assert.Empty((await RunDoctorAsync(expiring)).Lines);
    }

    [Fact]
    public async Task Doctor_WithVersioningAndUnreadableRules_Fails()
    {
        await using var bucket = await StartBucketAsync(403, "<Error><Code>AccessDenied</Code></Error>", "Enabled");

        var (_, lines) = await RunDoctorAsync(bucket);

        Assert.Contains(lines, line => line.StartsWith("BAD ", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("Storage__S3")]
    [InlineData("Storage__Originals__S3")]
    public async Task Startup_WarnsAboutADestructiveRule(string section)
    {
        await using var bucket = await StartBucketAsync(200, Format(Harmless.Concat(Destructive.Take(1))));
        using var data = new TemporaryDirectory();
        var secret = data.Write("secret", "a-secret-of-the-whole-cluster-of-tests"u8.ToArray());
        (string, string)[] others = section == "Storage__S3"
            ? []
            : [("Storage__Files__Folder", data["objects"]), ("Storage__Originals__Region", "eu")];

        await using var edge = MillraceProcess.Start(
            ["edge", "--open", "--urls", "http://127.0.0.1:0", "--internal-urls", "http://127.0.0.1:0", "--brokers",
                "amqp://127.0.0.1:1", "--secret-file", secret],
            [.. GetSettings(section, bucket), .. others, ("Metering__Enabled", "false"),
                ("MILLRACE_RABBIT_USER", "me"), ("MILLRACE_RABBIT_PASSWORD", "mine")]);

        await Wait.UntilAsync(
            () => edge.HasExited || edge.Errors.Contains("lifecycle rule", StringComparison.Ordinal), "the edge warns");
        Assert.Matches("lifecycle rule 'empty-filter'.*originals, unbilled usage", edge.Errors);
        Assert.DoesNotContain("'jobs'", edge.Errors, StringComparison.Ordinal);
    }

    private static string FormatTransition(string storageClass) =>
        $"<Status>Enabled</Status><Transition><Days>30</Days><StorageClass>{storageClass}</StorageClass></Transition>";

    private static string Format(IEnumerable<KeyValuePair<string, string>> rules) =>
        "<LifecycleConfiguration>"
        + string.Concat(rules.Select(rule => $"<Rule><ID>{rule.Key}</ID>{rule.Value}</Rule>"))
        + "</LifecycleConfiguration>";

    // Returns the exit code and the findings about the bucket.
    private static async Task<(int Code, string[] Lines)> RunDoctorAsync(StubServer bucket)
    {
        var (code, output, _) = await MillraceProcess.RunAsync(
            ["doctor"], null, [.. GetSettings("Storage__Originals__S3", bucket), ("Storage__Originals__Region", "eu")]);
        var lines = Encoding.UTF8.GetString(output).Split('\n');
        return (code, Array.FindAll(lines, line => line.Contains(" bucket of originals: ", StringComparison.Ordinal)));
    }

    private static (string, string)[] GetSettings(string section, StubServer bucket) =>
    [
        ($"{section}__Endpoint", bucket.Address), ($"{section}__Bucket", "images"),
        ($"{section}__Prefix", "millrace/"), ("AWS_ACCESS_KEY_ID", "test"), ("AWS_SECRET_ACCESS_KEY", "test"),
        ("AWS_REGION", "us-east-1"), ("AWS_EC2_METADATA_DISABLED", "true"),
    ];

    // Responds to requests for the lifecycle rules and the versioning state, and is unavailable otherwise.
    private static Task<StubServer> StartBucketAsync(int status, string body, string? versioning = null) =>
        StubServer.StartAsync(context =>
        {
            var state = versioning is null ? "" : $"<Status>{versioning}</Status>";
            (context.Response.StatusCode, var text) = context.Request.Query.Keys.FirstOrDefault() switch
            {
                "lifecycle" => (status, body),
                "versioning" => (200, $"<VersioningConfiguration>{state}</VersioningConfiguration>"),
                _ => (StatusCodes.Status503ServiceUnavailable, ""),
            };
            context.Response.ContentType = "application/xml";
            return context.Response.WriteAsync(text, context.RequestAborted);
        });
}
