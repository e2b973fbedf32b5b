namespace Millrace.Testing;

/// <summary>The context of the running test. Test projects import this class in their project files.</summary>
internal static class CurrentTest
{
    /// <summary>Canceled when the test run is aborted.</summary>
    public static CancellationToken Cancel => TestContext.Current.CancellationToken;
}
