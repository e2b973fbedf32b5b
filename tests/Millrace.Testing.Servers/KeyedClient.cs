namespace Millrace.Testing.Servers;

/// <summary>Creates clients for a server that requires API keys.</summary>
internal static class KeyedClient
{
    /// <summary>Waits for a server's first startup, and returns a client that sends the key that it printed.</summary>
    public static async Task<HttpClient> ConnectAsync(MillraceProcess server)
    {
        await Wait.UntilAsync(
            () => server.HasExited || server.OutputText.EndsWith('\n'), "it is ready");
        Assert.False(server.HasExited, server.Errors);
        server.GetKernels();
        var words = server.OutputText.Split(' ', '\'');
        var address = words.First(word => word.StartsWith("http://", StringComparison.Ordinal));
        var client = new HttpClient { BaseAddress = new Uri(address), Timeout = Wait.DefaultTimeout };
        client.DefaultRequestHeaders.Authorization =
            new("Bearer", words.First(word => word.StartsWith("mr_", StringComparison.Ordinal)));
        return client;
    }
}
