using Millrace.Testing;

namespace Millrace.Servers.Tests.Clients;

/// <summary>Runs the unit tests in <c>clients/typescript/test</c>.</summary>
public sealed class TypeScriptClientTests
{
    [Fact]
    public async Task UnitTests_Pass()
    {
        var directory = Path.Combine(TestFiles.Root, "clients", "typescript");
        Assert.True(Directory.Exists(Path.Combine(directory, "node_modules")),
            "The TypeScript compiler is not installed. Run: npm ci --prefix clients/typescript");

        var output = await Shell.RunAsync(directory, "npm test", new Dictionary<string, string>());

        Assert.Matches(@"pass [1-9]", output);
    }
}
