using Microsoft.Playwright;
using Millrace.Engines;
using Millrace.Testing;
using Millrace.WebConsole.Tests.Tenants;
using static Microsoft.Playwright.Assertions;

namespace Millrace.WebConsole.Tests.Forms;

/// <summary>A tenant's settings report what the API did, while a second user changes them.</summary>
public sealed class SettingMessageTests(ConsoleFixture console)
{
    [Fact]
    public async Task Change_ThatIsAlreadyMade_ReportsNoSuccess()
    {
        using var shop = await Shop.CreateAsync(console, "Already", "a.jpg");
        var pair = await shop.PostAsync("v1/account/signing-pairs", null);
        var key = await shop.PostAsync("v1/account/keys", new { name = "old", scopes = (string[])["convert"] });
        await shop.PutAsync("v1/account/budget", new { conversions = 5, hard = true });
        await using var tab = await shop.OpenAsync("sources");
        var page = tab.Page;

        await SubmitAsync("Origin", "https://a.example");
        await page.DismissSuccessAsync("https://a.example");
        await SubmitAsync("Origin", "A.example");
        await page.DismissErrorAsync("https://a.example");

        await page.OpenFromMenuAsync("cache");
        await SubmitAsync("Image URL or source", "original:///b.jpg");
        await page.DismissErrorAsync("b.jpg");
        await SubmitAsync("Image URL or source", "original:///a.jpg");
        await page.AnswerAsync("Purge");
        await page.DismissSuccessAsync("a.jpg");

        await page.OpenFromMenuAsync("signing");
        await Expect(page.Locator(".value-list")).ToContainTextAsync(((string)pair["createdAt"]!)[..10]);
        await tab.CheckAsync();
        await tab.ScreenshotAsync("signing-dates");
        await RemoveTwiceAsync("Remove", $"{pair["id"]}", $"signing-pairs/{pair["id"]}");
        await page.OpenFromMenuAsync("keys");
        await RemoveTwiceAsync("Revoke", "old", $"keys/{key["id"]}");
        await page.OpenFromMenuAsync("usage");
        await RemoveTwiceAsync("Remove", "the budget", "budget");

        async Task SubmitAsync(string label, string text)
        {
            await page.Field(label).FillAsync(text);
            await page.Locator("form").Filter(new() { Has = page.Field(label) }).Locator("[type=submit]").ClickAsync();
        }

        async Task RemoveTwiceAsync(string verb, string name, string path)
        {
            await page.Button($"{verb} {name}").ClickAsync();
            await shop.DeleteAsync("v1/account/" + path);
            await page.AnswerAsync(verb);
            await page.DismissErrorAsync("meantime");
        }
    }

    [Fact]
    public async Task Replay_OfAnUploadEvent_FailsOnceItsEndpointIsChangedOrDeleted()
    {
        await using var receiver = await StubServer.StartAsync(_ => Task.CompletedTask);
        using var shop = await Shop.CreateAsync(console, "Replay");
        using var client = shop.CreateClient();
        await shop.PutAsync("v1/account/endpoints/app", new { url = $"{receiver.Address}/a" });
        await Wait.UntilAsync(() => UploadAsync($"{receiver.Address}/a/b"), "the edge knows the endpoint");
        await using var tab = await shop.OpenAsync("webhooks");
        var (page, replay) = (tab.Page, tab.Page.GetByRole(AriaRole.Button, new() { Name = "Replay" }));

        await page.GetByTestId("attempt").WaitForAsync();
        await replay.ClickAsync();
        await page.DismissSuccessAsync("again");
        await Wait.UntilAsync(() => receiver.Calls == 2, "the message is sent again");

        await shop.PutAsync("v1/account/endpoints/app", new { url = $"{receiver.Address}/other" });
        await Wait.UntilAsync(() => UploadAsync($"{receiver.Address}/other"), "the edge knows the new URL");
        await replay.Last.ClickAsync();
        await page.DismissErrorAsync("URL");

        await Expect(replay).ToHaveCountAsync(2);
        await shop.DeleteAsync("v1/account/endpoints/app");
        await Wait.UntilAsync(async () => !await IsReplayedAsync(), "the edge has forgotten the endpoint");
        await replay.First.ClickAsync();
        await tab.ScreenshotAsync("replay-rejected");
        await page.DismissErrorAsync("URL");

        async Task<bool> UploadAsync(string webhook)
        {
            using var photo = new ByteArrayContent(TestFiles.Photo(Shop.Photo));
            var url = new Uri("v1/originals/a.jpg?webhook=" + Uri.EscapeDataString(webhook), UriKind.Relative);
            using var response = await client.PutAsync(url, photo, Cancel);
            return response.IsSuccessStatusCode;
        }

        async Task<bool> IsReplayedAsync()
        {
            var id = (await shop.GetAsync("v1/webhooks/deliveries"))["deliveries"]![0]!["id"];
            var url = new Uri($"v1/webhooks/deliveries/{id}:replay", UriKind.Relative);
            using var response = await client.PostAsync(url, null, Cancel);
            return response.IsSuccessStatusCode;
        }
    }

    [Fact]
    public async Task Playground_ReadsTextAndCommasAsTyped_AndSavesNoCropAreaInAPreset()
    {
        using var shop = await Shop.CreateAsync(console, "Typed", "a.jpg");
        await using var tab = await shop.OpenAsync("playground?source=original:///a.jpg&transform=crop%3D1,2,90,90");
        var page = tab.Page;

        await page.Button("Effects").ClickAsync();
        await page.Field("Blur").PressSequentiallyAsync("1,5");
        await Expect(page.Field("Query string")).ToHaveValueAsync("crop=1,2,90,90&blur=1.5");
        await Expect(page.Field("Blur")).ToHaveValueAsync("1,5");
        await page.Button("Watermark").ClickAsync();
        await page.Field("Watermark").FillAsync("© Anna & Söhne");
        await page.Button("Preset").ClickAsync();
        await page.Field("Preset name").FillAsync("card");
        await page.Button("Save preset").ClickAsync();
        await page.DismissSuccessAsync("pr:card");
        await Expect(page.Field("Watermark")).ToHaveValueAsync("© Anna & Söhne");
        await tab.ScreenshotAsync("playground-typed");

        var saved = (string)(await shop.GetAsync("v1/account/presets"))["presets"]!["card"]!;
        Assert.Equal("blur=1.5&watermark=text:© Anna & Söhne", Uri.UnescapeDataString(saved));
    }
}
