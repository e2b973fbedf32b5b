namespace Millrace.Edge.Http.Health;

/// <summary>The paths at which imgproxy reports its health, so that existing health checks keep working.</summary>
internal static class LivenessPaths
{
    /// <summary>Returns the route patterns of the paths, each with and without the prefix of the image URLs.</summary>
    /// <param name="configured">The value of <see cref="HealthOptions.Path"/>.</param>
    /// <param name="includesRoot">Whether to include the root, which many load balancers check by default.</param>
    public static string[] GetPatterns(string prefix, string configured, bool includesRoot)
    {
        string[] paths = ["/health", configured.Length > 0 ? configured : "/health", includesRoot ? "" : "/health"];
        return
        [
            .. paths.SelectMany(path => new[] { path, prefix + path })
                .Except(["/health/live", "/health/ready", HostCheck.Path], StringComparer.OrdinalIgnoreCase)
                .Select(path => path.Replace("{", "{{", StringComparison.Ordinal)
                    .Replace("}", "}}", StringComparison.Ordinal)),
        ];
    }
}
