using Millrace.Testing;

namespace Millrace.Servers.Tests.Clients;

/// <summary>The packed clients, and a directory outside the checkout in which they can be installed offline.</summary>
public sealed class ClientPackages : IAsyncLifetime
{
    private readonly TemporaryDirectory _root = new();

    /// <summary>The variables that scripts need to install the packages.</summary>
    public Dictionary<string, string> Variables => new()
    {
        ["PACKAGES"] = _root["packages"],
        // A private cache ensures that an earlier package with the same version is not used.
        ["NUGET_PACKAGES"] = _root["nuget"],
        ["npm_config_cache"] = _root["npm"],
        ["REPOSITORY"] = TestFiles.Root,
    };

    public async ValueTask InitializeAsync()
    {
        // The build of this project has put the .NET client's dependencies in the user's package cache.
        await Shell.RunAsync(_root.Path, """
            "$REPOSITORY/dev" clients "$PWD/packages" --no-build --configuration Debug
            cat > NuGet.Config <<END
            <configuration><packageSources>
              <clear />
              <add key="clients" value="$PWD/packages" />
              <add key="dependencies" value="${NUGET_PACKAGES:-$HOME/.nuget/packages}" />
            </packageSources></configuration>
            END
            """, new Dictionary<string, string> { ["REPOSITORY"] = TestFiles.Root });
    }

    /// <summary>Returns commands that copy the TypeScript compiler into a project, as npm would install it.</summary>
    public static string CopyCompiler(string project) => $$"""
        mkdir -p {{project}}/node_modules/{.bin,@types}
        for package in typescript undici-types @types/node .bin/{tsc,tsserver}; do
          cp -a "$REPOSITORY/clients/typescript/node_modules/$package" "{{project}}/node_modules/$package"
        done

        """;

    public string CreateDirectory(string name) => Directory.CreateDirectory(_root[name]).FullName;

    public ValueTask DisposeAsync()
    {
        _root.Dispose();
        return ValueTask.CompletedTask;
    }
}
