namespace Millrace.Init;

/// <summary>Prints what <c>millrace init region</c> has changed, and what the operator must do next.</summary>
internal static class InitReport
{
    public static void Print(RegionDirectory directory, RegionDescription region, RegionChanges changes, bool isNew)
    {
        var hosts = region.GetHosts(RegionDescription.Roles).Where(host => HasChanged(changes, host)).ToList();
        Console.Out.WriteLine(hosts.Count == 0
            ? $"{directory.FullPath}: the files of all hosts are up to date"
            : $"{directory.FullPath}: wrote settings and secrets for {string.Join(", ", hosts)}");
        foreach (var file in changes.Kept)
            Console.Out.WriteLine($"kept: {file} was not overwritten; the updated version is in {file}.new");
        string[] notes =
        [
            .. region.GetWarnings(), .. directory.GetSecrets(region).GetWarnings(),
            .. directory.Own.GetWarnings(region),
        ];
        foreach (var note in notes) Console.Out.WriteLine("note: " + note);
        foreach (var step in isNew ? GetFirstSteps(directory, region) : GetNextSteps(changes))
            Console.Out.WriteLine("next: " + step);
    }

    private static IEnumerable<string> GetFirstSteps(RegionDirectory directory, RegionDescription region)
    {
        var isJoiningByTls = region.Join.Any(url => url.Scheme == Uri.UriSchemeHttps);
        if (isJoiningByTls && directory.GetSecrets(region).ManagementAuthority is null)
            yield return "unless management has a publicly trusted certificate, repeat this with --join-authority";
        yield return $"run the commands in {directory.GetPath(ShellFiles.StepsName)}, one at a time";
    }

    private static IEnumerable<string> GetNextSteps(RegionChanges changes)
    {
        if (changes.SwitchesTls)
        {
            yield return "a running region cannot switch TLS one host at a time; follow 'Turn TLS on' in "
                + "docs/operate/upgrade.md";
        }
        else if (changes.ChangedRoles.Count > 0)
        {
            yield return $"if the region is running, run in its directory: . ./{ShellFiles.VariablesName} && deploy "
                + string.Join(' ', changes.ChangedRoles);
        }
        if (changes.NewRoles.Count > 0)
            yield return $"install {string.Join(", ", changes.NewRoles)}; see docs/operate/regions.md";
        if (changes.RemovedRoles.Count > 0) yield return $"stop {string.Join(", ", changes.RemovedRoles)}";
        if (HasChanged(changes, ProxyFiles.DirectoryName))
            yield return $"install the new files in {ProxyFiles.DirectoryName}/ on your reverse proxy";
    }

    private static bool HasChanged(RegionChanges changes, string subdirectory) =>
        changes.Written.Any(file => file.StartsWith(subdirectory + "/", StringComparison.Ordinal));
}
