using System.Globalization;

namespace Millrace.Drills.Faults;

/// <summary>Reads the process hierarchy from /proc.</summary>
internal static class ProcessTree
{
    /// <summary>Returns a process and all its descendants.</summary>
    public static IEnumerable<int> SelfAndDescendants(int id) =>
        Children(id).SelectMany(SelfAndDescendants).Prepend(id);

    /// <summary>Returns the current children of a process, or an empty list if it has exited.</summary>
    public static IReadOnlyList<int> Children(int id)
    {
        try
        {
            return
            [
                .. Directory.EnumerateDirectories($"/proc/{id}/task").Select(task => Path.Combine(task, "children"))
                    .Where(File.Exists).SelectMany(file => File.ReadAllText(file).Split(' '))
                    .Where(text => text.Length > 0).Select(text => int.Parse(text, CultureInfo.InvariantCulture)),
            ];
        }
        catch (IOException)
        {
            return [];
        }
    }
}
