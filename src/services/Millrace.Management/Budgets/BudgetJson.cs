using System.Text.Json.Serialization;

namespace Millrace.Management.Budgets;

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow)]
[JsonSerializable(typeof(BudgetBody))]
[JsonSerializable(typeof(BudgetsForm))]
internal sealed partial class BudgetJson : JsonSerializerContext;
