namespace Millrace.WebConsole.Tests.Access;

/// <summary>Signs in without a browser.</summary>
internal static class Sessions
{
    public static string GetOrigin(ConsoleServer server) => server.Url.GetLeftPart(UriPartial.Authority);

    public static async Task<string> GetCookieAsync(ConsoleServer server, string credential)
    {
        using var response = await SignInAsync(server, credential);
        return response.Headers.GetValues("Set-Cookie").Single().Split(';')[0];
    }

    public static async Task<HttpResponseMessage> SignInAsync(
        ConsoleServer server, string credential, string? client = null, string next = "")
    {
        using var http = server.CreateClient();
        http.DefaultRequestHeaders.Add("Origin", GetOrigin(server));
        if (client is not null) http.DefaultRequestHeaders.Add("X-Forwarded-For", client);
        using var form = new FormUrlEncodedContent([new("credential", credential)]);
        var cancel = TestContext.Current.CancellationToken;
        return await http.PostAsync("console/sign-in?next=" + Uri.EscapeDataString(next), form, cancel);
    }
}
