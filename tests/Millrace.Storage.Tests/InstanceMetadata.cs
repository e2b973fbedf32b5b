using System.Runtime.CompilerServices;

namespace Millrace.Storage.Tests;

/// <summary>
/// Prevents the AWS SDK from querying the instance metadata service of the machine that runs the tests.
/// </summary>
internal static class InstanceMetadata
{
    [ModuleInitializer]
    public static void Disable() => Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");
}
