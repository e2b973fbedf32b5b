using Millrace.Core.Membership;
using Millrace.Queue.Rabbit;
using Millrace.Queue.Rabbit.Members;

namespace Millrace.Hosting.Roles;

/// <summary>Makes a role compare its object store and its number of cells with those of the region.</summary>
internal static class Membership
{
    /// <summary>Adds the comparison. Requires the RabbitMQ queue and a <c>StoreIdentity</c>.</summary>
    /// <param name="role">One of the roles that <see cref="Member"/> defines.</param>
    public static void Add(WebApplicationBuilder builder, string role)
    {
        var instance = Guid.CreateVersion7(TimeProvider.System.GetUtcNow());
        builder.Services.AddRegionMembership(
            new Member(instance, role, Environment.MachineName, ObjectStores.DescribeLocation(builder.Configuration)));
        builder.Services.AddSingleton<CellsMismatchCheck>(
            provider => () => provider.GetRequiredService<RegionMembership>().CellsMismatch is not null);
        builder.Services.AddSingleton(provider =>
            new StoreConfirmation(() => provider.GetRequiredService<RegionMembership>().IsStoreConfirmed));

        // A process without any store is meant for conversions only.
        if (!ObjectStores.IsConfigured(builder.Configuration)) return;
        builder.Services.AddSingleton<WorkerStoreCheck>(
            provider => () => provider.GetRequiredService<RegionMembership>().WorkerStores);
    }
}
