using ImageMagick;
using Millrace.Testing;

namespace Millrace.Servers.Tests.Clients;

/// <summary>Installs the packed clients outside the checkout, and uses them against a real server.</summary>
[Trait("Length", "long")]
public sealed partial class PackedClientTests(ClientPackages packages) : IClassFixture<ClientPackages>
{
    private const string DotnetScript = """
        cp "$REPOSITORY/tests/Millrace.Servers.Tests/Clients/Scenarios.cs" .
        echo 'await Millrace.Servers.Tests.Clients.Scenarios.RunAsync();' > Program.cs
        echo '<Project Sdk="Microsoft.NET.Sdk">
          <PropertyGroup>
            <OutputType>Exe</OutputType><TargetFramework>net11.0</TargetFramework>
            <Nullable>enable</Nullable><ImplicitUsings>enable</ImplicitUsings>
          </PropertyGroup>
          <ItemGroup><PackageReference Include="Millrace.Client" Version="*" /></ItemGroup>
        </Project>' > app.csproj
        dotnet build -v quiet -o built >&2
        dotnet built/app.dll
        """;

    private const string TypeScriptScript = """
        cp "$REPOSITORY/clients/typescript/test/scenarios.ts" .
        echo '{ "type": "module", "devDependencies": { "typescript": "*", "@types/node": "*" } }' > package.json
        npm install "$PACKAGES"/millrace-client-*.tgz >&2
        node_modules/.bin/tsc --strict --skipLibCheck --module nodenext --types node scenarios.ts >&2
        node scenarios.js
        """;

    private const string Observations = """
        convert: image/webp
        bad parameter: 400 bad-parameter quality
        not an image: 415 unsupported-format
        too large: 413 too-many-bytes
        wrong key: 401 key-unknown
        upload: original:///a b/é%41+#?&.jpg image/jpeg 768 512
        upload again: 412 precondition-failed
        replace: succeeded
        download: true
        find: true true
        history: true 32
        signed upload: original:///a b/signed.jpg
        signed upload too large: 413 too-many-bytes
        list: a b/signed.jpg
        list: a b/é%41+#?&.jpg
        copy: true
        copy again: 412 precondition-failed
        focal point: 0.25 1
        stale focal point: 412 precondition-failed
        no focal point: true
        move: original:///c/g%.jpg
        from URL: 403 source-refused source
        folder: c/d/ true
        folder: c/g%.jpg false
        delete prefix: 2
        trash: c/d/e.jpg deleted c/g%.jpg deleted
        restore all: 1 c/g%.jpg precondition-failed
        restore: 412 precondition-failed
        restore over: true
        empty trash: 2 7200
        erase: 1 1
        changed URL: 403
        expired URL: 404
        unexpired URL: 200
        job: succeeded 7200
        same key: true
        cancel: 409 job-begun
        erased job: 404 job-not-found
        named job: partial 422 transform-impossible
        webhook: job.succeeded true
        changed webhook: false
        without retries: 429 rate-limited
        with retries: succeeded
        deleted: 404 original-not-found
        send: 200

        """;

    private static readonly (string File, string Image)[] Images =
    [
        ("converted", "WebP 120x120"), ("100w", "Png 100x50"), ("300w", "Png 300x150"), ("job", "Jpeg 90x60"),
        ("named", "WebP 60x40"),
    ];

    [Fact]
    public async Task Scenarios_WithEachClient_HaveTheSameOutcomes()
    {
        await using var server = new ScenarioServer();
        var variables = packages.Variables.Concat(await server.SetUpAsync()).ToDictionary();
        (string Name, string Script)[] clients =
            [("dotnet", DotnetScript), ("typescript", ClientPackages.CopyCompiler(".") + TypeScriptScript)];

        foreach (var (name, script) in clients)
        {
            var directory = packages.CreateDirectory(name);
            var output = await Shell.RunAsync(directory, script, variables);

            Assert.True(Observations == output, $"The {name} client observed:\n{output}");
            Assert.Equal(Images, Images.Select(image => (image.File, Describe(Path.Combine(directory, image.File)))));
        }
    }

    private static string Describe(string file)
    {
        using var image = new MagickImage(file);
        return $"{image.Format} {image.Width}x{image.Height}";
    }
}
