using Millrace.Urls;
using Millrace.Urls.Inspection;
using Millrace.Urls.Mounting;
using Millrace.Urls.Signing;

namespace Millrace.Fuzz;

/// <summary>The invariants of signing and explaining a URL that a user has pasted.</summary>
internal static class InspectionInvariants
{
    // Created lazily, because instrumented code crashes if it runs before the fuzzer has set up the coverage memory.
    private static readonly Lazy<UrlOwner> Owner = new(() => new(
        "/img", new SigningPolicy([new("one", "aa", "bb")], UrlSignature.BytesMax),
        [
            .. DialectMount.CreateAll(
            [
                new() { Name = "imgproxy" }, new() { Name = "thumbor", PathPrefix = "/th" },
                new() { Name = "cloudflare", BaseUrl = "https://a.example/" },
                new() { Name = "nextjs", BaseUrl = "https://a.example/" },
                new() { Name = "imagesharp", PathPrefix = "/is", BaseUrl = "https://a.example/" },
                new() { Name = "imgix", PathPrefix = "/ix", BaseUrl = "https://a.example/" },
            ]).Select(mount => new OwnerDialect(mount, mount.Apply(ImageUrlRules.Default), _ => true)),
        ]));

    /// <summary>Explains and signs a URL. Throws if an invariant fails.</summary>
    public static void Check(string url)
    {
        if (Explain(url).Parts.Count == 0) throw new InvalidOperationException("The explanation is empty.");
        var result = UrlSigner.Sign(UrlLocation.Split(url, Owner.Value.PathPrefix), Owner.Value);
        if (result is SigningResult.Done { Url.Url: var signed } && !Explain(signed).Valid)
            throw new InvalidOperationException($"The signed URL '{signed}' is not valid.");
    }

    private static ExplainedUrl Explain(string url) =>
        UrlExplanation.Explain(UrlLocation.Split(url, Owner.Value.PathPrefix), Owner.Value, TimeProvider.System);
}
