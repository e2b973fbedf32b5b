using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Core.Identity;

namespace Millrace.Edge.Http.Regions;

/// <summary>Names the edge's region in every response.</summary>
internal static class RegionHeader
{
    public const string Name = "Millrace-Region";

    /// <summary>Adds the middleware. Call this before adding any middleware that can respond.</summary>
    public static void Use(WebApplication app)
    {
        var region = app.Services.GetRequiredService<IRegionDirectory>().LocalName;

        // The header is set late because the exception handler clears all headers. All requests share one delegate.
        Func<object, Task> set = response =>
        {
            ((HttpResponse)response).Headers[Name] = region;
            return Task.CompletedTask;
        };
        app.Use(next => context =>
        {
            context.Response.OnStarting(set, context.Response);
            return next(context);
        });
    }
}
