using Millrace.Core.Availability;

namespace Millrace.Edge.Api.Operations;

/// <summary>Defines the operation that describes the server itself.</summary>
internal static class ServiceOperations
{
    public static Operation Read { get; } = new(
        "readService", "Get this server's guarantees and measured availability",
        new Response(200, "The current service information.", typeof(ServiceInfo)))
    {
        Description = "Describes only the server that handles the request, not the whole region. "
            + "No API key is required.",
    };
}
