using System.ComponentModel;

namespace Millrace.Core.Api;

/// <summary>The webhook endpoints to which a region sends no messages until a replay succeeds.</summary>
public sealed record DisabledEndpointsDto(IReadOnlyList<DisabledEndpoint> Endpoints);

public sealed record DisabledEndpoint(
    [property: Description("The name of the webhook endpoint.")] string Name,
    [property: Description("The time at which the endpoint was disabled.")] DateTime Since,
    [property: Description("The reason that the endpoint was disabled.")] string Reason);
