using System.Text.Json;
using Millrace.Core.Availability;

namespace Millrace.Hosting.Roles;

/// <summary>Maps the public endpoint that describes a role.</summary>
internal static class ServiceRoute
{
    /// <summary>Maps <see cref="ServiceDefinition.Path"/>.</summary>
    /// <param name="live">
    /// Writes additional JSON properties with the role's current state, or null if there are none.
    /// </param>
    public static void MapService(
        this WebApplication app, ServiceDefinition definition, Action<Utf8JsonWriter>? live = null)
    {
        var answers = app.Services.GetRequiredService<ResponseCounters>();
        app.MapGet(
            ServiceDefinition.Path,
            () => Results.Bytes(
                ServiceInfoSerializer.Serialize(definition, answers, live), ServiceInfoSerializer.MediaType));
    }
}
