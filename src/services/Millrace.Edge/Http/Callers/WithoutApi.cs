namespace Millrace.Edge.Http.Callers;

/// <summary>
/// Registered in an edge that serves only the server's own image URLs. Such an edge has no API keys, but it is not
/// open: signatures are still required, and a URL cannot select a tenant.
/// </summary>
internal sealed class WithoutApi;
