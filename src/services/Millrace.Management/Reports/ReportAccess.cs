using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Reports;
using Millrace.Management.Responses;
using Millrace.Management.Routes;

namespace Millrace.Management.Reports;

/// <summary>Provides <see cref="IBillingReports"/>, which opens its stores on first use, and maps its errors.</summary>
internal sealed class ReportAccess(IServiceProvider services)
{
    public static readonly ProblemKind[] Failures =
        [ProblemKinds.BillingNotConfigured, ProblemKinds.BillingUnavailable];

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);

    public IBillingReports Reports => services.GetService<IBillingReports>()
        ?? throw new BillingReportException("This server has no access to billing data.") { IsNotConfigured = true };

    public static async Task<ApiResponse> GuardAsync(ApiRequest call, Func<ApiRequest, Task<ApiResponse>> handle)
    {
        try
        {
            return await handle(call);
        }
        catch (BillingReportException exception)
        {
            var detail = call.Caller.Key is null && exception.InnerException is { } cause
                ? $"{exception.Message} {cause.Message}"
                : exception.Message;
            return exception.IsNotConfigured
                ? Problem.Create(ProblemKinds.BillingNotConfigured, detail)
                : Problem.Create(ProblemKinds.BillingUnavailable, detail) with { RetryAfter = RetryDelay };
        }
    }
}
