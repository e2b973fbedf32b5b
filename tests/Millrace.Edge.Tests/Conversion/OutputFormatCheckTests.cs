using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Millrace.Edge.Http.Health;

namespace Millrace.Edge.Tests.Conversion;

/// <summary>Tests output formats that require an optional library on the workers.</summary>
public sealed class OutputFormatCheckTests
{
    [Fact]
    public async Task Format_WhenOneWorkerLacksEncoder_IsRejectedWithPackageName()
    {
        var converted = 0;
        await using var server = await EdgeServer.StartAsync(
            services => services.AddSingleton<IWorkerBuilds>(new Workers("kernel 2; writes jxl", "kernel 1")),
            (request, _) =>
            {
                converted++;
                return Task.FromResult(Converters.Success(request));
            });

        var response = await server.ConvertAsync("?format=jxl");

        var problem = await response.ProblemAsync(400, "bad-parameter");
        Assert.Contains("apt-get install libjxl", problem.Detail(), StringComparison.Ordinal);
        Assert.Equal("format", problem.GetProperty("parameter").GetString());
        Assert.Equal("jpeg, png, webp, avif, gif, tiff, bmp, ico", problem.GetProperty("allowed").GetString());
        Assert.Equal(0, converted);
    }

    [Theory]
    [InlineData("?format=jxl")]
    [InlineData("?format=webp")]
    public async Task Format_WhenAllWorkersHaveEncoder_IsConverted(string query)
    {
        await using var server = await EdgeServer.StartAsync(
            services => services.AddSingleton<IWorkerBuilds>(new Workers("kernel 2; writes jxl")));

        var response = await server.ConvertAsync(query);

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
    }

    private sealed class Workers(params string[] builds) : IWorkerBuilds
    {
        public IReadOnlyList<string> Builds => builds;
    }
}
