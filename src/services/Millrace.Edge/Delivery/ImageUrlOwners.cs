using System.Runtime.CompilerServices;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Edge.Http.Problems;
using Millrace.Identity.Following;
using Millrace.Imaging.Signing;
using Millrace.Urls;

namespace Millrace.Edge.Delivery;

/// <summary>
/// Finds out whose a picture's URL is: the tenant's that has the host name, else the one's that <c>/t/TENANT/</c>
/// names, else the server's own. Nobody needs a key: the signature is one.
/// </summary>
/// <param name="options">The server's own.</param>
/// <param name="rules">How the server's own URLs are read.</param>
/// <param name="known">What management tells; null without it: everybody is served, under any tenant's name.</param>
internal sealed class ImageUrlOwners(
    IOptions<ImageServingOptions> options, ImageUrlRules rules, IdentityCache? known = null)
{
    private const string TenantPrefix = "/t/";
    private static readonly TenantExtras NoExtras = new();

    // What a tenant has is one object until it changes.
    private readonly ConditionalWeakTable<TenantExtras, ImageUrlRules> _rules = [];

    private readonly ImageUrlRules _own = rules with { PathPrefix = "" };

    // What is said of formats is said of the server, all else of its own URLs.
    private readonly ImageUrlRules _plain = ImageUrlRules.Default with
    {
        AutoFormats = rules.AutoFormats,
        EnforcedFormats = rules.EnforcedFormats,
        WatermarkOpacity = rules.WatermarkOpacity,
        AllowsLimits = rules.AllowsLimits,
    };

    private readonly UrlSigningPair[] _pairs =
        [.. options.Value.SigningPairs.Select(pair => new UrlSigningPair("settings", pair.Key, pair.Salt))];

    /// <summary>Whose a URL is; or why nobody is served there.</summary>
    /// <param name="host">In lower case, without port.</param>
    /// <param name="path">The raw request target; comes back without what named the tenant.</param>
    /// <param name="problem">Null when it is known.</param>
    public ImageUrlOwner? Find(string host, ref string path, out Problem? problem)
    {
        problem = null;
        if (path.StartsWith(rules.PathPrefix, StringComparison.Ordinal)) path = path[rules.PathPrefix.Length..];
        if (known is null) return ForOpenMode(RemoveTenantPrefix(ref path));
        if (known.UsableTable is not { } table)
        {
            problem = Problem.Create(ProblemKinds.IdentityUnavailable) with { RetryAfter = TimeSpan.FromSeconds(1) };
            return null;
        }
        var finding = table.FindHost(host);
        if (finding.Standing == KeyStatus.Absent && RemoveTenantPrefix(ref path) is { } named)
        {
            finding = table.FindTenant(named);
            if (finding.Standing == KeyStatus.Absent) finding = new(KeyStatus.Void, default);
        }
        if (finding.Standing == KeyStatus.Absent)
            return ForServer(table.FindTenant(options.Value.Tenant), out problem);
        problem = ToProblem(finding.Standing);
        return problem is null ? ForTenant(finding.Caller) : null;
    }

    private static Problem? ToProblem(KeyStatus standing) => standing switch
    {
        KeyStatus.Live => null,
        KeyStatus.Suspended => Problem.Create(ProblemKinds.TenantSuspended),
        _ => new Problem(ProblemKinds.NotFound,
            "The tenant does not exist. Check the tenant name after /t/ in the URL."),
    };

    // The tenant's name, cut off the path with what stands before it; null: none is named.
    private static string? RemoveTenantPrefix(ref string path)
    {
        if (!path.StartsWith(TenantPrefix, StringComparison.Ordinal)) return null;
        var end = path.IndexOf('/', TenantPrefix.Length);
        if (end < 0 || !IdentityNames.IsValid(path[TenantPrefix.Length..end])) return null;
        var name = path[TenantPrefix.Length..end];
        path = path[end..];
        return name;
    }

    private ImageUrlOwner ForOpenMode(string? tenant) =>
        CreateServerOwner(new Caller(tenant ?? options.Value.Tenant, null, KeyScopes.Convert, null, null)) with
        {
            AllowsUnsigned = true,
        };

    // It may be a tenant of management's, whose limits and pairs then hold too.
    private ImageUrlOwner? ForServer(KeyLookupResult finding, out Problem? problem)
    {
        problem = finding.Standing == KeyStatus.Absent ? null : ToProblem(finding.Standing);
        if (problem is not null) return null;
        return CreateServerOwner(finding.Standing == KeyStatus.Live
            ? finding.Caller
            : new Caller(options.Value.Tenant, null, KeyScopes.Convert, null, null));
    }

    private ImageUrlOwner CreateServerOwner(Caller caller) => new(caller, _own, GetSigningPairs(caller.Extras))
    {
        Trusted = options.Value.TrustedSignatures,
        AllowsUnsigned = options.Value.AllowUnsigned,
        Fallback = options.Value.Fallback.Length > 0 ? options.Value.Fallback : null,
    };

    private ImageUrlOwner ForTenant(Caller caller)
    {
        var extras = caller.Extras ?? NoExtras;
        return new(caller, GetRules(extras), extras.SigningPairs)
        {
            AllowsUnsigned = extras.Pictures?.AllowsUnsigned ?? false,
            Sources = extras.Sources,
            Originals = extras.Originals,
            Fallback = extras.Pictures?.Fallback,
        };
    }

    private UrlSigningPair[] GetSigningPairs(TenantExtras? extras) =>
        extras is { SigningPairs.Count: > 0 } ? [.. _pairs, .. extras.SigningPairs] : _pairs;

    private ImageUrlRules GetRules(TenantExtras extras) => extras.Presets.Count == 0
        ? _plain
        : _rules.GetValue(extras, own => _plain with { Presets = own.Presets });
}
