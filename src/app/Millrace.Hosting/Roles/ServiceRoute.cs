using System.Text.Json;
using Millrace.Core.Availability;

namespace Millrace.Hosting.Roles;

/// <summary>Tells what a role is, to everybody.</summary>
internal static class ServiceRoute
{
    /// <summary>Maps <see cref="ServiceDefinition.Path"/>.</summary>
    /// <param name="app">The role's server.</param>
    /// <param name="definition">What the role is.</param>
    /// <param name="live">Writes further properties of how it stands now; null when there are none.</param>
    public static void MapService(
        this WebApplication app, ServiceDefinition definition, Action<Utf8JsonWriter>? live = null)
    {
        var answers = app.Services.GetRequiredService<LiveAnswers>();
        app.MapGet(
            ServiceDefinition.Path,
            () => Results.Bytes(ServiceText.Of(definition, answers, live), ServiceText.MediaType));
    }
}
