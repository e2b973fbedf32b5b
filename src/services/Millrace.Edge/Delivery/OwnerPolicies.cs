using System.Runtime.CompilerServices;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Edge.Admission;
using Millrace.Edge.Delivery.Sources;
using Millrace.Edge.Http.Problems;
using Millrace.Identity.Following;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Signing;
using Millrace.Urls;
using Millrace.Urls.Signing;

namespace Millrace.Edge.Delivery;

/// <summary>
/// Finds the owner of an image URL: the tenant with the host name, otherwise the tenant in a <c>/t/TENANT/</c> prefix,
/// otherwise the server.
/// </summary>
/// <param name="rules">The rules for the server's own URLs.</param>
/// <param name="identities">The known tenants, or null in open mode, where any tenant name is accepted.</param>
internal sealed class OwnerPolicies(
    IOptions<ImageServingOptions> options, ImageUrlRules rules, ImageLimits limits, IdentityCache? identities = null)
{
    private const string TenantPrefix = "/t/";
    private static readonly TenantExtras NoExtras = new();

    // A tenant's settings are replaced as a whole when they change, so they can serve as the key.
    private readonly ConditionalWeakTable<TenantExtras, ImageUrlRules> _rulesWithPresets = [];

    private readonly ImageUrlRules _serverRules = rules with { PathPrefix = "" };

    // These are the only server rules that tenants inherit.
    private readonly ImageUrlRules _tenantRules = ImageUrlRules.Default with
    {
        AutoFormats = rules.AutoFormats,
        EnforcedFormats = rules.EnforcedFormats,
        WatermarkOpacity = rules.WatermarkOpacity,
        AllowsLimits = rules.AllowsLimits,
    };

    private readonly SigningPolicy _serverSigning = new(
        [.. options.Value.SigningPairs.Select(pair => new UrlSigningPair("settings", pair.Key, pair.Salt))],
        options.Value.SignatureSize)
    {
        Trusted = options.Value.TrustedSignatures,
        AllowsUnsigned = options.Value.AllowUnsigned || identities is null,
    };

    /// <summary>Returns the owner's policy, or null and an error.</summary>
    /// <param name="host">The lowercase host name, without a port.</param>
    /// <param name="target">The raw request target. The path prefix and the tenant prefix are removed from it.</param>
    public OwnerPolicy? Find(string host, ref string target, out Problem? problem)
    {
        problem = null;
        if (target.StartsWith(rules.PathPrefix, StringComparison.Ordinal)) target = target[rules.PathPrefix.Length..];
        if (identities is null) return ForServer(CreateUnlimitedCaller(RemoveTenantPrefix(ref target)));
        if (identities.UsableTable is not { } table)
        {
            problem = Problem.Create(ProblemKinds.IdentityUnavailable) with { RetryAfter = TimeSpan.FromSeconds(1) };
            return null;
        }
        var tenant = table.FindHost(host);
        if (tenant.Standing == KeyStatus.Absent)
        {
            if (RemoveTenantPrefix(ref target) is not { } name)
                return ForServer(table.FindTenant(options.Value.Tenant), out problem);
            tenant = table.FindTenant(name);
        }
        problem = ToProblem(tenant.Standing);
        return problem is null ? ForTenant(tenant.Caller) : null;
    }

    private static Problem? ToProblem(KeyStatus status) => status switch
    {
        KeyStatus.Live => null,
        KeyStatus.Suspended => Problem.Create(ProblemKinds.TenantSuspended),
        _ => new Problem(ProblemKinds.NotFound,
            "The tenant does not exist. Check the tenant name after /t/ in the URL."),
    };

    // Returns the tenant name, or null if the target has no tenant prefix.
    private static string? RemoveTenantPrefix(ref string target)
    {
        if (!target.StartsWith(TenantPrefix, StringComparison.Ordinal)) return null;
        var end = target.IndexOf('/', TenantPrefix.Length);
        if (end < 0 || !IdentityNames.IsValid(target[TenantPrefix.Length..end])) return null;
        var name = target[TenantPrefix.Length..end];
        target = target[end..];
        return name;
    }

    private Caller CreateUnlimitedCaller(string? tenant) =>
        new(tenant ?? options.Value.Tenant, null, KeyScopes.Convert, null, null);

    // If the management service knows the server's tenant, that tenant's state, plan and signing pairs also apply.
    private OwnerPolicy? ForServer(KeyLookupResult tenant, out Problem? problem)
    {
        problem = tenant.Standing == KeyStatus.Absent ? null : ToProblem(tenant.Standing);
        if (problem is not null) return null;
        return ForServer(tenant.Standing == KeyStatus.Live ? tenant.Caller : CreateUnlimitedCaller(null));
    }

    private OwnerPolicy ForServer(Caller caller) => new(
        caller,
        caller.Extras is { SigningPairs: { Count: > 0 } pairs }
            ? _serverSigning with { Pairs = [.. _serverSigning.Pairs, .. pairs] }
            : _serverSigning,
        _serverRules, SourcePolicy.Server, PlanErrors.GetEffectiveLimits(limits, caller.Limits),
        options.Value.Fallback.Length > 0 ? options.Value.Fallback : null);

    private OwnerPolicy ForTenant(Caller caller)
    {
        var extras = caller.Extras ?? NoExtras;
        var signing = new SigningPolicy(extras.SigningPairs, options.Value.SignatureSize)
        {
            AllowsUnsigned = extras.Pictures?.AllowsUnsigned ?? false,
        };
        return new(
            caller, signing, GetRules(extras), SourcePolicy.ForTenant(extras.Sources, extras.Originals),
            PlanErrors.GetEffectiveLimits(limits, caller.Limits), extras.Pictures?.Fallback);
    }

    private ImageUrlRules GetRules(TenantExtras extras) => extras.Presets.Count == 0
        ? _tenantRules
        : _rulesWithPresets.GetValue(extras, key => _tenantRules with { Presets = key.Presets });
}
