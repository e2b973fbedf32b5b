using Millrace.Core.Identity;

namespace Millrace.Core.Tests.Identity;

/// <summary>Tests tenant lookup by host name and by tenant name.</summary>
public sealed class HostNameIndexTests
{
    private const string Host = "img.example.org";

    [Fact]
    public void FindHost_WhenHostMovesBetweenTenants_ReturnsLatestOwnerInAnyOrder()
    {
        IdentityEntry[] history =
        [
            new PlanEntry { Revision = 1, Plan = "free", Limits = IdentityGen.SampleLimits },
            Tenant(2, "anna", Host), Tenant(3, "anna"), Tenant(4, "bob", Host), Tenant(5, "bob"),
            Tenant(6, "anna", Host, "two.example.org"),
        ];
        for (var seed = 0; seed < 200; seed++)
        {
            var told = history.ToArray();
            new Random(seed).Shuffle(told);
            var table = new IdentityTable();

            foreach (var entry in told) table.Apply([entry], 0);

            Assert.Equal("anna", table.FindHost(Host).Caller.Tenant);
            Assert.Equal("anna", table.FindHost("two.example.org").Caller.Tenant);
        }
    }

    [Theory]
    [InlineData(TenantState.Active, false, KeyStatus.Live)]
    [InlineData(TenantState.Suspended, false, KeyStatus.Suspended)]
    [InlineData(TenantState.Deleted, false, KeyStatus.Void)]
    [InlineData(TenantState.Active, true, KeyStatus.Void)]
    public void FindTenant_InAnyState_GrantsAtMostConvertScope(TenantState state, bool isRemoved, KeyStatus standing)
    {
        var table = new IdentityTable();
        table.Apply(
            [
                new PlanEntry { Revision = 1, Plan = "free", Limits = IdentityGen.SampleLimits },
                Tenant(2, "anna", Host) with { State = state, IsRemoved = isRemoved },
            ],
            2);

        var found = table.FindTenant("anna");

        Assert.Equal(standing, found.Standing);
        Assert.Equal(isRemoved ? KeyStatus.Absent : standing, table.FindHost(Host).Standing);
        Assert.Equal(KeyStatus.Absent, table.FindTenant("bob").Standing);
        var scopes = standing is KeyStatus.Live or KeyStatus.Suspended ? KeyScopes.Convert : KeyScopes.None;
        Assert.Equal((scopes, null), (found.Caller.Scopes, found.Caller.Key));
    }

    private static TenantEntry Tenant(long revision, string name, params string[] hosts) => new()
    {
        Revision = revision,
        Tenant = name,
        State = TenantState.Active,
        Plan = "free",
        Extras = new TenantExtras { Hosts = hosts },
    };
}
