using System.Text.Json.Nodes;
using Millrace.Core.Plans;

namespace Millrace.Management.Plans;

/// <summary>Reads the file of a single plan.</summary>
public static class PlanDocument
{
    /// <summary>
    /// Returns the request body that creates the plan. Omits the fields that the API includes only in responses, so
    /// that the output of <c>millrace plans show --json</c> is a valid file.
    /// </summary>
    /// <exception cref="IOException">The file could not be read.</exception>
    /// <exception cref="InvalidDataException">The file is not a valid plan.</exception>
    public static JsonObject Read(string path) => PlanFileReader.Parse(
        PlanFileReader.Load(path), path, PlanJson.Default.TermsForm, "plan", "version", "from");
}
