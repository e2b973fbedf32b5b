using System.ComponentModel;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Http;
using Millrace.Management.Callers;
using Millrace.Management.Operators;
using Millrace.Management.Responses;
using Millrace.Management.Routes;

namespace Millrace.Management.OperatorApi;

/// <summary>
/// The operator token endpoints under <c>/admin/v1/operators</c>. Operators who use OIDC are not managed here.
/// </summary>
internal sealed class OperatorEndpoints(OperatorTokens tokens)
{
    private const string Prefix = "/admin/v1/operators";

    private static readonly AccessPolicy Viewer = AccessPolicy.Operator(OperatorRole.Viewer);
    private static readonly AccessPolicy Owner = AccessPolicy.Operator(OperatorRole.Owner);

    public void Map(RouteTable routes)
    {
        var map = new OperationMap(routes, Prefix, OperatorJson.Default);
        map.Get("", Viewer, new("listOperators", "List operator tokens")
        {
            Responses = [Response.Success(OperatorJson.Default.PageOperatorForm)],
            Parameters = Pages.Parameters(Pages.LimitMax),
        }, ListAsync);
        map.Post<OperatorBody>("", Owner, new("createOperator", "Create an operator token")
        {
            Responses = [Response.Success(OperatorJson.Default.NewOperatorForm, StatusCodes.Status201Created)],
            Problems = [ProblemKinds.InvalidState, ProblemKinds.LimitReached],
        }, CreateAsync);
        map.Delete("/{name}", Owner, new("deleteOperator", "Delete an operator token")
        {
            Description = "Takes effect immediately. This operation is idempotent. If you delete the last owner "
                + "token, run `millrace manage --reset-token` to create a new one.",
            Responses = [Response.NoContent],
        }, DeleteAsync);
    }

    private async Task<ApiResponse> ListAsync(ApiRequest call)
    {
        var page = Pages.Read(call, Pages.LimitMax);
        if (!page.IsSuccess) return page.Error;
        var all = await tokens.ListAsync(call.RequestAborted);
        return ApiResponse.Json(
            Pages.Create(page.Value, [.. all.Select(OperatorForm.From)], form => form.Name),
            OperatorJson.Default.PageOperatorForm);
    }

    private async Task<ApiResponse> CreateAsync(ApiRequest call, OperatorBody body)
    {
        if (OperatorRoles.Parse(body.Role) is not { } role)
            return FieldProblem.Invalid("role", "the role is unknown", OperatorRoles.Allowed);
        var outcome = await tokens.CreateAsync(call.Caller.Actor, body.Name, role, call.RequestAborted);
        return !outcome.IsSuccess ? ManagementErrors.ToProblem(outcome.Error) : ApiResponse.Json(
            new NewOperatorForm { Name = body.Name, Role = body.Role, Token = outcome.Value },
            OperatorJson.Default.NewOperatorForm, status: StatusCodes.Status201Created,
            location: $"{Prefix}/{body.Name}");
    }

    private async Task<ApiResponse> DeleteAsync(ApiRequest call)
    {
        await tokens.DeleteAsync(call.Caller.Actor, call.GetRouteValue("name"), call.RequestAborted);
        return ApiResponse.NoContent;
    }
}

/// <summary>The request body for creating an operator token.</summary>
internal sealed record OperatorBody
{
    [Description("Unique operator name, 1 to 64 characters from a-z, 0-9 and '-'.")]
    public required string Name { get; init; }

    [Description("Role: viewer, operator or owner.")]
    public required string Role { get; init; }
}

/// <summary>The metadata of an operator token in a response.</summary>
internal sealed record OperatorForm
{
    [Description("Operator name.")]
    public required string Name { get; init; }

    [Description("Role: viewer, operator or owner.")]
    public required string Role { get; init; }

    [Description("Creation time.")]
    public required DateTimeOffset CreatedAt { get; init; }

    public static OperatorForm From(OperatorView view) =>
        new() { Name = view.Name, Role = view.Role.Name(), CreatedAt = view.CreatedAt };
}

/// <summary>The response for a new operator token. This is the only response that contains the token.</summary>
internal sealed record NewOperatorForm
{
    [Description("Operator name.")]
    public required string Name { get; init; }

    [Description("Role: viewer, operator or owner.")]
    public required string Role { get; init; }

    [Description("The secret token. Store it securely, because it cannot be retrieved again.")]
    public required string Token { get; init; }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    RespectNullableAnnotations = true)]
[JsonSerializable(typeof(OperatorBody))]
[JsonSerializable(typeof(NewOperatorForm))]
[JsonSerializable(typeof(Page<OperatorForm>))]
internal sealed partial class OperatorJson : JsonSerializerContext;
