using System.Runtime.CompilerServices;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Edge.Admission;
using Millrace.Edge.Delivery.Sources;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Regions;
using Millrace.Identity.Following;
using Millrace.Imaging.Formats;
using Millrace.Urls;
using Millrace.Urls.Mounting;
using Millrace.Urls.Signing;

namespace Millrace.Edge.Delivery;

/// <summary>
/// Finds the owner of an image URL: the tenant with the host name, otherwise the tenant in a <c>/t/TENANT/</c> prefix,
/// otherwise the site or the server. Then finds the owner's dialect for the rest of the URL.
/// </summary>
/// <param name="rules">The rules for the server's own URLs.</param>
/// <param name="identities">The known tenants, or null in open mode, where any tenant name is accepted.</param>
internal sealed class OwnerPolicies(
    IOptions<ImageServingOptions> options, ImageUrlRules rules, ImageLimits limits, ServerDialects server,
    SiteTenant site, IRegionDirectory regions, IdentityCache? identities = null, WithoutApi? withoutApi = null)
{
    private const string TenantPrefix = "/t/";
    private static readonly TenantExtras NoExtras = new();

    // A tenant's settings are replaced as a whole when they change, so they can serve as the key.
    private readonly ConditionalWeakTable<TenantExtras, MountedDialect[]> _tenantDialects = [];
    private readonly ConditionalWeakTable<TenantExtras, SiteRules> _siteRules = [];

    private readonly ImageUrlRules _tenantRules = rules.GetInheritedRules();

    private readonly SigningPolicy _serverSigning =
        options.Value.CreateSigningPolicy(isOpen: identities is null && withoutApi is null);

    /// <summary>Returns the owner's policy, or null and an error.</summary>
    /// <param name="host">The lowercase host name, without a port.</param>
    /// <param name="target">The raw request target. Path prefixes and the tenant prefix are removed from it.</param>
    public OwnerPolicy? Find(string host, ref string target, out Problem? problem)
    {
        if (target.StartsWith(rules.PathPrefix, StringComparison.Ordinal)) target = target[rules.PathPrefix.Length..];
        if (FindOwner(host, ref target, out problem) is not var (caller, model)) return null;

        // This precedes all other checks, because a region receives neither the dialects nor the keys of such a tenant.
        problem = regions.CheckResidency(caller);
        if (problem is not null) return null;
        if (MountedDialect.Find(GetDialects(caller, model), host, ref target) is { } dialect)
            return model == UrlModel.Tenant ? ForTenant(caller, dialect) : ForServer(caller, dialect, model);
        problem = ImageUrlProblems.ForUnknownDialect(model);
        return null;
    }

    private (Caller Caller, UrlModel Model)? FindOwner(string host, ref string target, out Problem? problem)
    {
        problem = null;
        if (withoutApi is not null) return (CreateUnlimitedCaller(null), UrlModel.Only);
        if (identities is null) return (CreateUnlimitedCaller(RemoveTenantPrefix(ref target)), UrlModel.Only);
        if (identities.UsableTable is not { } table)
        {
            problem = Problem.Create(ProblemKinds.IdentityUnavailable) with { RetryAfter = TimeSpan.FromSeconds(1) };
            return null;
        }
        var tenant = table.FindHost(host);
        if (tenant.Standing == KeyStatus.Absent)
        {
            if (RemoveTenantPrefix(ref target) is not { } name)
                return site.Id is { } id ? FindSite(table.FindTenant(id), out problem) : FindServer(table, out problem);
            tenant = table.FindTenant(name);
        }
        problem = ToProblem(tenant.Standing);
        return problem is null ? (tenant.Caller, UrlModel.Tenant) : null;
    }

    private static Problem? ToProblem(KeyStatus status) => status switch
    {
        KeyStatus.Live => null,
        KeyStatus.Suspended => Problem.Create(ProblemKinds.TenantSuspended),
        _ => ImageUrlProblems.ForUnknownTenant(),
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

    // An unknown site is an error, because its URLs would otherwise be served without its limits and usage records.
    private static (Caller Caller, UrlModel Model)? FindSite(KeyLookupResult tenant, out Problem? problem)
    {
        problem = tenant.Standing is KeyStatus.Absent or KeyStatus.Void
            ? ImageUrlProblems.ForUnknownSite()
            : ToProblem(tenant.Standing);
        return problem is null ? (tenant.Caller, UrlModel.Site) : null;
    }

    // If the management service knows the server's tenant, that tenant's state, plan and signing pairs also apply.
    private (Caller Caller, UrlModel Model)? FindServer(IdentityTable table, out Problem? problem)
    {
        var tenant = table.FindTenant(options.Value.Tenant);
        problem = tenant.Standing == KeyStatus.Absent ? null : ToProblem(tenant.Standing);
        if (problem is not null) return null;
        return tenant.Standing == KeyStatus.Live
            ? (tenant.Caller, UrlModel.Only)
            : (CreateUnlimitedCaller(null), UrlModel.Server);
    }

    private OwnerPolicy ForServer(Caller caller, MountedDialect dialect, UrlModel model)
    {
        var signing = model == UrlModel.Site ? GetSiteRules(caller).Signing : GetServerSigning(caller);

        // The imgproxy command is unsigned by default, but settings such as ONLY_PRESETS restrict only its own dialect.
        if (withoutApi is not null && dialect.Dialect != UrlDialects.Default)
            signing = signing with { AllowsUnsigned = false };
        return new(
            caller, dialect.Mount.Apply(signing), dialect.Rules, SourcePolicy.Server.Restrict(dialect.Sources),
            PlanErrors.GetEffectiveLimits(limits, caller.Limits), options.Value.FallbackSource)
        { Mount = dialect.Mount, Model = model };
    }

    private SigningPolicy GetServerSigning(Caller caller) => caller.Extras is { SigningPairs: { Count: > 0 } pairs }
        ? _serverSigning with { Pairs = [.. _serverSigning.Pairs, .. pairs] }
        : _serverSigning;

    private OwnerPolicy ForTenant(Caller caller, MountedDialect dialect)
    {
        var extras = caller.Extras ?? NoExtras;
        var signing = new SigningPolicy(extras.SigningPairs, options.Value.SignatureSize)
        {
            AllowsUnsigned = extras.Pictures?.AllowsUnsigned ?? false,
        };
        return new(
            caller, dialect.Mount.Apply(signing), dialect.Rules,
            SourcePolicy.ForTenant(extras.Sources, extras.Originals).Restrict(dialect.Sources),
            PlanErrors.GetEffectiveLimits(limits, caller.Limits), extras.Pictures?.Fallback)
        { Mount = dialect.Mount, Model = UrlModel.Tenant };
    }

    private IReadOnlyList<MountedDialect> GetDialects(Caller caller, UrlModel model) => model switch
    {
        UrlModel.Tenant => GetTenantDialects(caller),
        UrlModel.Site => GetSiteRules(caller).Dialects,
        _ => server.All,
    };

    private SiteRules GetSiteRules(Caller tenant) =>
        _siteRules.GetOrAdd(tenant.Extras ?? NoExtras, extras => SiteRules.Create(_serverSigning, server, extras));

    // Tenants without presets and dialects share one entry.
    private MountedDialect[] GetTenantDialects(Caller tenant) => _tenantDialects.GetOrAdd(
        tenant.Extras is { Presets.Count: > 0 } or { Dialects: not null } ? tenant.Extras : NoExtras,
        static (extras, inherited) =>
        [
            .. DialectMount.CreateAll(extras.Dialects ?? []).Select(mount => new MountedDialect(
                mount, mount.Apply(inherited with { Presets = extras.Presets }), MountBoundary.ForTenant(mount))),
        ],
        _tenantRules);
}
