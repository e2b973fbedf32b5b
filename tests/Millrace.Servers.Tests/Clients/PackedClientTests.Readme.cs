using Millrace.Testing;

namespace Millrace.Servers.Tests.Clients;

// Each program declares the variables that a README assumes, runs all its samples in order, and prints their results.
public sealed partial class PackedClientTests
{
    private static string DotnetReadmeScript => $$"""
        mkdir Pages
        cat > Pages/Index.cshtml <<'END'
        @page
        {{ReadSamples("dotnet/Millrace.Client.AspNetCore", "cshtml")}}
        END
        cat > Program.cs <<'END'
        using Millrace.Client;
        var builder = WebApplication.CreateBuilder(args);
        builder.Logging.ClearProviders();
        builder.Services.AddRazorPages();
        builder.Services.AddMillrace();
        var app = builder.Build();
        var client = app.Services.GetRequiredService<MillraceClient>();
        var urls = app.Services.GetRequiredService<ImageUrlBuilder>();
        var (photo, secret) = (app.Configuration["PHOTO"], app.Configuration["WEBHOOK_SECRET"]);
        var (stream, otherStream) = (File.OpenRead(photo), File.OpenRead(photo));
        await client.Originals.UploadAsync("photo.jpg", File.OpenRead(photo));
        {{ReadSamples("dotnet/Millrace.Client", "csharp")}}
        app.MapRazorPages();
        await app.StartAsync();
        var http = new HttpClient { BaseAddress = new(app.Urls.Single()) };
        await http.GetByteArrayAsync((await http.GetStringAsync("/")).Split(" src=\"")[1].Split('"')[0]);
        File.WriteAllBytes("job", avif);
        var (shown, forged) = (await http.GetAsync(src), await http.PostAsync("/hooks/images", null));
        Console.WriteLine($"{(int)shown.StatusCode} {(int)forged.StatusCode}");
        END
        echo '<Project Sdk="Microsoft.NET.Sdk.Web">
          <PropertyGroup>
            <TargetFramework>net11.0</TargetFramework><ImplicitUsings>enable</ImplicitUsings>
          </PropertyGroup>
          <ItemGroup><PackageReference Include="Millrace.Client.AspNetCore" Version="*" /></ItemGroup>
        </Project>' > app.csproj
        dotnet build -v quiet -o built >&2
        LOCALAPPDATA=$PWD dotnet built/app.dll urls=http://127.0.0.1:0 Millrace:BaseUrl="$BASE_URL" \
          Millrace:{ApiKey="$API_KEY",Tenant="$TENANT",SigningKey="$SIGNING_KEY",SigningSalt="$SIGNING_SALT"}
        """;

    private static string TypeScriptReadmeScript => ClientPackages.CopyCompiler(".") + $$"""
        sed "s|https://images.example.com|$BASE_URL|" > readme.ts <<'END'
        import { readFileSync, writeFileSync } from "node:fs";
        const image = readFileSync(process.env.PHOTO!), secret = process.env.WEBHOOK_SECRET!;
        {{ReadSamples("typescript", "ts")}}
        await client.originals.upload("photo.jpg", image);
        writeFileSync("job", new Uint8Array(await new Response(avif).arrayBuffer()));
        console.log(`${(await fetch(src)).status} ${(await POST(new Request(baseUrl))).status}`);
        END
        echo '{ "type": "module", "devDependencies": { "typescript": "*", "@types/node": "*" } }' > package.json
        npm install "$PACKAGES"/millrace-client-*.tgz >&2
        node_modules/.bin/tsc --strict --skipLibCheck --module nodenext --types node readme.ts >&2
        node readme.js
        """;

    [Fact]
    public async Task ReadmeSamples_OfEachClient_RunAsWritten()
    {
        await using var server = new ScenarioServer();
        var variables = packages.Variables.Concat(await server.SetUpAsync()).ToDictionary();

        foreach (var (name, script) in new[] { ("dotnet", DotnetReadmeScript), ("typescript", TypeScriptReadmeScript) })
        {
            var directory = packages.CreateDirectory(name + "-readme");
            var output = await Shell.RunAsync(directory, script, variables);

            Assert.Equal("photos/a.jpg\n200 401\n", output);
            Assert.Equal("Avif 768x512", Describe(Path.Combine(directory, "job")));
        }
    }

    private static string ReadSamples(string client, string language) =>
        string.Join('\n', Documents.Blocks($"../clients/{client}/README.md", language));
}
