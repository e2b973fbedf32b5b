using System.Collections.Concurrent;
using System.Security.Cryptography;

namespace Millrace.ClusterChecks.Checks.Regions;

/// <summary>Revokes a key and purges an image at management, and observes the effect at the edges.</summary>
internal sealed class ChangesPart(Scene scene, ImageOrigin origin)
{
    private readonly ConcurrentDictionary<Uri, string> _cached = [];
    private (string Text, string Id) _key;

    private Installation Installation => scene.Installation;

    private Account Publisher => scene.Tenants.Publisher;

    /// <summary>Creates a key that all edges accept, and replaces an image that all edges have cached.</summary>
    public async Task PrepareAsync()
    {
        _key = await Installation.Management.CreateKeyAsync(scene.Tenants.Global.Tenant, scene.Cancellation);
        await scene.ExpectSoonAsync(Installation.Regions, "a new key is accepted", IsAcceptedAsync);
        foreach (var edge in Installation.Regions.SelectMany(region => region.Edges))
            _cached[edge] = await GetImageHashAsync(edge) ?? throw new InvalidOperationException($"{edge}: no image.");
        origin.Replace();
        await scene.ExpectSoonAsync(Installation.Regions, "a replaced image is still cached", IsCachedAsync);
    }

    public Task RevokeAsync() => Installation.OperateAsync("keys", "revoke", scene.Tenants.Global.Tenant, _key.Id);

    public Task PurgeAsOperatorAsync() =>
        Installation.OperateAsync("pictures", "purge", Publisher.Tenant, "--source", origin.Image.AbsoluteUri);

    public async Task PurgeAsTenantAsync()
    {
        var reply = await scene.Client.SendAsync(
            new Uri($"{Installation.Management.Addresses}/v1/account/purges"), Publisher.Key, "{}"u8.ToArray(),
            "application/json");
        scene.Verdict.Expect(reply.Status == 202, $"management accepts the tenant's own purge: {reply}");
    }

    /// <summary>Expects that the revocation and the purge soon take effect.</summary>
    public Task ExpectAppliedAsync(params DataPlane[] regions) => Task.WhenAll(
        scene.ExpectSoonAsync(
            regions, "the revoked key is rejected",
            async edge => (await scene.Client.ProbeAsync(edge, _key.Text)).Status == 401),
        scene.ExpectSoonAsync(
            regions, "the purged image is replaced",
            async edge => await GetImageHashAsync(edge) is { } hash && hash != _cached[edge]));

    /// <summary>Expects that a region has received neither change, which proves that it is cut off.</summary>
    public Task ExpectNotAppliedAsync(DataPlane region) => scene.ExpectSoonAsync(
        [region], "the key and the cached image are unchanged",
        async edge => await IsAcceptedAsync(edge) && await IsCachedAsync(edge));

    private async Task<bool> IsAcceptedAsync(Uri edge) =>
        (await scene.Client.ProbeAsync(edge, _key.Text)).Status == 400;

    private async Task<bool> IsCachedAsync(Uri edge) => await GetImageHashAsync(edge) == _cached[edge];

    private async Task<string?> GetImageHashAsync(Uri edge)
    {
        var reply = await scene.Client.SendAsync(
            new Uri(edge, $"/t/{Publisher.Tenant}/unsafe/w:100/plain/{origin.Image}"), Publisher.Key);
        return reply.Status == 200 ? Convert.ToHexString(SHA256.HashData(reply.Body)) : null;
    }
}
