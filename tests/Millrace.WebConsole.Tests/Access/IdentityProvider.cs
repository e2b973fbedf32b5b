using Microsoft.Playwright;
using Millrace.Engines;
using Millrace.Testing;

namespace Millrace.WebConsole.Tests.Access;

/// <summary>Runs npm's oidc-provider with the users in <c>provider.mjs</c>.</summary>
/// <param name="audience">The audience of the access tokens, or null for opaque ones.</param>
internal sealed class IdentityProvider(string? audience) : ChildProcess(
    "node",
    new[] { Path.Combine(TestFiles.Root, "tests/Millrace.WebConsole.Tests/Access/provider/provider.mjs"), audience }
        .OfType<string>())
{
    public const string ClientId = "console";

    public async Task<string> GetIssuerAsync()
    {
        while (await ReadLineAsync() is { } line)
        {
            if (line.StartsWith("http:", StringComparison.Ordinal)) return line;
        }
        throw new InvalidOperationException($"oidc-provider did not start. {Errors}");
    }

    /// <summary>Signs in from the console's sign-in page, without an earlier session at the provider.</summary>
    public static async Task SignInAsync(IPage page, string user)
    {
        await page.Context.ClearCookiesAsync();
        await page.GetByRole(AriaRole.Link, new() { Name = "Use single sign-on" }).ClickAsync();
        await page.GetByRole(AriaRole.Link, new() { Name = user, Exact = true }).ClickAsync();
    }
}
