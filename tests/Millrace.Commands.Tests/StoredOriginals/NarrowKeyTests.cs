using System.Text;
using System.Text.Json.Nodes;
using Millrace.Commands.Tests.Admin;
using static Millrace.Commands.Tests.StoredOriginals.Shop;

namespace Millrace.Commands.Tests.StoredOriginals;

/// <summary>Tests the commands with API keys that cannot list originals.</summary>
public sealed class NarrowKeyTests(ManagedServer server) : IClassFixture<ManagedServer>
{
    [Fact]
    public async Task KeysThatCannotList_UploadWithoutATwinAndDelete()
    {
        var (read, write, delete) =
            (await CreateKeyAsync("read"), await CreateKeyAsync("write"), await CreateKeyAsync("delete"));
        var file = server.Data.Write("a.jpg", Image("a"));

        await server.RunAsync($"originals upload {file} shoes/{Decomposed}.jpg --exact-names {write}");
        await server.RunAsync($"originals upload {file} shoes/{Composed}.jpg {write}");
        await server.RunAsync($"originals upload {file} shoes2/{Decomposed}.jpg {write}");
        Assert.Equal([$"shoes/{Decomposed}.jpg", $"shoes2/{Composed}.jpg"], await ListAsync());
        await server.RunAsync($"originals delete shoes2/{Decomposed}.jpg {delete}");
        Assert.Single(await ListAsync());

        // This key cannot find out what else the prefix matches.
        var (code, _, errors) = await server.TryRunAsync($"originals delete --prefix shoes {delete}");
        Assert.Equal((1, 1), (code, (await ListAsync()).Count()));
        (code, _, errors) = await server.TryRunAsync($"originals delete --prefix shoes/ {delete}");
        Assert.True(code == 0, errors);
        Assert.Empty(await ListAsync());
        await CreateKeyAsync("read", "write");
        await UndoAsync(errors.Replace("delete.key", "read-write.key", StringComparison.Ordinal));
        Assert.Equal([$"shoes/{Decomposed}.jpg"], await ListAsync());

        async Task<IEnumerable<string>> ListAsync() =>
            JsonNode.Parse(await server.RunAsync($"originals list --json {read}"))!.AsArray()
                .Select(each => $"{each!["path"]}");
    }

    [Fact]
    public async Task KeyFile_ThatIsNotUtf8Text_IsAUsageError()
    {
        var file = server.Data.Write("wide.key", Encoding.Unicode.GetBytes("mr_key"));

        var (code, _, errors) = await server.TryRunAsync($"originals list --key-file {file}");

        Assert.Equal(2, code);
        Assert.Contains(file, errors, StringComparison.Ordinal);
    }

    private async Task<string> CreateKeyAsync(params string[] rights)
    {
        var scopes = string.Join(',', rights.Select(right => "originals:" + right));
        var key = await server.RunJsonAsync($"keys create first --scopes {scopes}");
        var name = string.Join('-', rights) + ".key";
        return "--key-file " + server.Data.Write(name, Encoding.UTF8.GetBytes($"{key["key"]}"));
    }
}
