namespace Millrace.Identity.Tests;

/// <summary>A temporary directory that is deleted when disposed.</summary>
internal sealed class IdentityTestDirectory : IDisposable
{
    public string Path { get; } = Directory.CreateTempSubdirectory("millrace-identity-").FullName;

    public string SnapshotFilePath => System.IO.Path.Combine(Path, "identity.copy");

    public void Dispose() => Directory.Delete(Path, recursive: true);
}
