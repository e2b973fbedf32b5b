namespace Millrace.Drills.Loading;

/// <summary>A tenant and its API key.</summary>
internal sealed record Caller(string Tenant, string Key);

/// <summary>A test image: its name in the oracle, its bytes and the transform to apply.</summary>
internal sealed record TestImage(string Name, byte[] Bytes, string Query);
