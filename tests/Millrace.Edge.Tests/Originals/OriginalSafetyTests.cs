using System.Security.Cryptography;
using Millrace.Core.Identity;
using Millrace.Core.Objects;
using Millrace.Testing;
using static Millrace.Edge.Tests.Originals.OriginalsServer;

namespace Millrace.Edge.Tests.Originals;

/// <summary>Tests what protects the only copy of an image.</summary>
public sealed class OriginalSafetyTests
{
    private const string One = "/v1/originals/a";

    [Theory]
    [InlineData("Content-MD5", "MD5", "#", false)]
    [InlineData("Content-Digest", "SHA256", "other=:AA==:, sha-256=:#:", false)]
    [InlineData("Content-Digest", "SHA512", "sha-512=:#:", true)]
    public async Task Put_WithADigest_StoresOnlyAMatchingBody(string header, string hash, string form, bool isMultipart)
    {
        await using var server = await StartAsync();

        Assert.Equal("400 digest-mismatch", await PutAsync(skipped: 1));
        Assert.Equal("201", await PutAsync(skipped: 0));

        async Task<string> PutAsync(int skipped)
        {
            using HttpContent body = isMultipart ? FakeImages.Form(("file", FakeImages.Png())) : Image(1);
            var bytes = await body.ReadAsByteArrayAsync(TestContext.Current.CancellationToken);
            var digest = Convert.ToBase64String(CryptographicOperations.HashData(new(hash), bytes.AsSpan(skipped)));
            body.Headers.Add(header, form.Replace("#", digest, StringComparison.Ordinal));
            return (await server.SendAsync("PUT", One, body)).Outcome;
        }
    }

    [Fact]
    public async Task Write_WithIfUnmodifiedSince_FailsAfterAChange()
    {
        await using var server = await StartAsync();
        await server.PutAsync("a", 1);
        var seen = ("If-Unmodified-Since", (await server.SendAsync("HEAD", One)).Header("Last-Modified"));
        server.Keys.Server.Parts.Time.Shift(TimeSpan.FromSeconds(1));

        Assert.Equal(200, (await server.PutAsync("a", 2, seen)).Status);
        Assert.Equal(412, (await server.PutAsync("a", 3, seen)).Status);
        Assert.Equal(412, (await server.SendAsync("DELETE", One, null, seen)).Status);
    }

    [Fact]
    public async Task CreateOnlyPut_RepeatedWithItsKeyAndFile_Succeeds()
    {
        await using var server = await StartAsync();

        Assert.Equal(
            (201, 200, 412, 412),
            (await PutAsync(1, "k"), await PutAsync(1, "k"), await PutAsync(1, "other"), await PutAsync(2, "k")));

        async Task<int> PutAsync(int version, string key) =>
            (await server.PutAsync("a", version, ("If-None-Match", "*"), ("Idempotency-Key", key))).Status;
    }

    [Theory]
    [InlineData(KeyScopes.OriginalsRead, "GET HEAD")]
    [InlineData(KeyScopes.OriginalsWrite, "HEAD PUT")]
    [InlineData(KeyScopes.OriginalsDelete, "HEAD DELETE")]
    [InlineData(KeyScopes.Jobs, "GET HEAD PUT DELETE")]
    [InlineData(KeyScopes.Convert, "")]
    public async Task Key_CanUseOnlyTheMethodsOfItsScope(KeyScopes scope, string expected)
    {
        var feed = CreateFeed();
        feed.Put(Accounts.Key(KeyServer.Own, KeyServer.Tenant) with { Scopes = scope });
        await using var server = await StartAsync(feed);
        List<string> allowed = [];

        foreach (var method in "GET HEAD PUT DELETE".Split(' '))
        {
            if ((await server.SendAsync(method, One)).Status != 403) allowed.Add(method);
        }

        Assert.Equal(expected, string.Join(' ', allowed));
    }

    [Theory]
    [InlineData("bytes=0-0", 200, "206")]
    [InlineData("bytes=0-0", 199, "500 original-corrupt")]
    [InlineData("bytes=1-", 200, "500 original-corrupt")]
    public async Task Range_VerifiesTheHashOnlyIfItIsLarge(string range, int length, string outcome)
    {
        await using var server = await StartAsync();
        await server.PutAsync("a", 1);
        var key = server.Store.Keys.Single(each => each.Contains("/contents/", StringComparison.Ordinal));
        server.Store.Set(ObjectKey.Parse(key), FakeImages.Png(2, bytes: length));
        var before = server.Store.Gets;

        var reply = await server.SendAsync("GET", One, null, ("Range", range));

        Assert.Equal((outcome, 1), (reply.Outcome, server.Store.Gets - before));
    }

    [Theory]
    [InlineData(199)]
    [InlineData(200)]
    [InlineData(201)]
    public async Task CorruptFile_IsNeitherDownloadedNorConverted(int length)
    {
        await using var server = await StartAsync();
        await server.PutAsync("a", 1);
        var key = server.Store.Keys.Single(each => each.Contains("/contents/", StringComparison.Ordinal));
        server.Store.Set(ObjectKey.Parse(key), FakeImages.Png(2, bytes: length));

        Assert.Equal("500 original-corrupt", (await server.SendAsync("GET", One)).Outcome);
        Assert.Equal("500 original-corrupt", (await server.ViewAsync("a")).Outcome);
    }
}
